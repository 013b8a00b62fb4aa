// What has become of a name, for a caller that pays nothing. "Lookups and cancellations" in docs/client-rules.md specifies it.
import { noNames, reason } from "./errors.js";
import { hasExpired } from "./in-flight.js";
import { isOfName } from "./name-field.js";
import { hasNamelessRun, isTakenNamelessly, type NameState, readName, type Slot, statusOf } from "./name-state.js";
import { faultOfName, firstDealOf } from "./names.js";
import type { Order } from "./order.js";
import type { Connection } from "./payment.js";
import { hasTickets } from "./ticket.js";
import { type Body, idOf } from "./transaction.js";

/** What `Network.lookup` has found. */
export interface NameStatus {
  /**
   * `pending` includes a transaction that this connection has sent, and that can still become final. `unused` says
   * nothing about one that another connection has sent, or about a payment without a ticket. `partly paid` is a run
   * with unpaid deals.
   */
  status: "unused" | "pending" | "partly paid" | "paid" | "cancelled" | "unknown";
  /** The name whose ticket shows the status: the one that was asked for, or that of its first deal, such as "suppliers#1". */
  name?: string;
  /** Of the transaction with that ticket. For a run, it is the last one that became final. */
  id?: string;
  /** Of its block, if it is final. */
  height?: number;
  /** True if the unpaid deals of a partly paid run are cancelled. */
  stopped?: boolean;
  /** Why the status is `unknown`, for people. */
  reason?: string;
}

const namelessRun =
  "it is the name of a run that a release up to 0.11.0 has begun: repeat the command of that run with --dry-run to see which rows are paid";

export async function lookUp(connection: Connection, order: Order): Promise<NameStatus> {
  const status = await readStatus(connection, order).catch((error: unknown): NameStatus => ({ status: "unknown", reason: reason(error) }));

  const fault = status.status === "unused" && faultOfName(order.name);
  if (fault) throw fault;
  return status;
}

async function readStatus(connection: Connection, order: Order): Promise<NameStatus> {
  const { inFlight, timeout } = connection;
  const { want } = order;
  const firstDeal = { ...want, nonce: order.other!.nonce };
  const before = [...inFlight.all(want), ...inFlight.all(firstDeal)]; // a call that ends during the read forgets its transaction

  const { account, own, other } = await readName(connection, order, Date.now() + timeout, before);
  if (!hasTickets(account)) throw noNames();

  // What this connection has sent counts as pending, although no node shows it, while the chain can still accept it.
  const refusesField = other.usedBy !== undefined && !other.usedBy.tag;
  const canBeFinal = (tx: Body) => isOfName(tx, order.own.tag) && !hasExpired(account, tx.validUntil) && !(refusesField && tx.name);
  const withSent = (slot: Slot, ticket: Body): Slot => {
    const sent = [...inFlight.all(ticket), ...before].find((tx) => tx.nonce === ticket.nonce && canBeFinal(tx));
    const isBlocked = slot.usedBy ?? (sent?.name ? undefined : slot.hiddenBy);
    return isBlocked ? slot : { pending: slot.pending ?? sent };
  };
  return statusOfName(order.name, { account, own: withSent(own, want), other: withSent(other, firstDeal) });
}

function statusOfName(name: string, { own, other }: NameState): NameStatus {
  const ofOwn = statusOfSlot(name, own);
  const ofFirstDeal = statusOfSlot(firstDealOf(name), other);

  // A nameless cancellation of NAME does not stop a nameless run.
  const isConclusive = own.usedBy && (own.usedBy.tag || ofOwn.status !== "cancelled");
  if (isConclusive) return ofOwn;
  if (hasNamelessRun(other)) return { ...ofFirstDeal, status: "unknown", reason: namelessRun };
  if (ofOwn.status !== "unused") return ofOwn;

  // A record with a tag at NAME#1 is of a block that has come since NAME was read.
  return other.usedBy && !isTakenNamelessly(other) ? { status: "pending", name, id: other.usedBy.id } : ofFirstDeal;
}

function statusOfSlot(name: string, { usedBy, pending }: Slot): NameStatus {
  if (!usedBy) return pending ? { status: "pending", name, id: idOf(pending) } : { status: "unused" };

  const found = { status: statusOf(usedBy), name, id: usedBy.id, height: usedBy.height };
  if (found.status === "unknown") return { ...found, reason: "no node that was asked shows what the transaction paid" };
  return found.status === "partly paid" && !usedBy.content ? { ...found, stopped: true } : found;
}
