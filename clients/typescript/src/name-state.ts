// Reads a name: its account and its two tickets. "Read a name" in docs/client-rules.md specifies it.
import { bytesToHex } from "@noble/hashes/utils.js";

import type { Ask } from "./agreement.js";
import { type Account, accountQuestion } from "./answers.js";
import { PosnetError } from "./errors.js";
import { fieldOf } from "./name-field.js";
import type { Order, Place } from "./order.js";
import type { Connection } from "./payment.js";
import { cancelsTicket, hasTickets, type Ticket, ticketQuestion, type UsedBy } from "./ticket.js";
import { type Body, idOf } from "./transaction.js";

/** What one name has at a ticket. */
export interface Slot extends Omit<Ticket, "height"> {
  /** The record of another name with the same ticket. It stops only nameless transactions. */
  hiddenBy?: UsedBy | undefined;
}

/** One read of a name. The tickets are not older than the account. They are empty if the chain or the order has none. */
export interface NameState {
  account: Account;
  own: Slot;
  other: Slot;
}

/** `known` has transactions of the caller, which explain a nameless record whose block is pruned. */
export async function readName(connection: Connection, order: Order, deadline: number, known: Body[] = []): Promise<NameState> {
  const { nodes, reads, signal } = connection;
  const { from } = order.want;
  const ask = nodes.asker(deadline, signal);

  const tickets = order.other ? [order.own.nonce, order.other.nonce] : [order.own.nonce];
  const shown = await reads.join(from, tickets, deadline, signal);
  const account = shown?.account ?? (await ask(accountQuestion(from)));
  if (!hasTickets(account)) return { account, own: {}, other: {} };

  async function readSlot({ nonce, tag }: Place): Promise<Slot> {
    const ticket = shown?.tickets.get(nonce) ?? (await ask(ticketQuestion({ from, nonce })));
    const { usedBy } = ticket;
    if (usedBy && !usedBy.tag && !usedBy.body) {
      const body = known.find((tx) => idOf(tx) === usedBy.id) ?? (await findTransaction(ask, { from, nonce }, usedBy));
      return { usedBy: { ...usedBy, body } };
    }

    const taker = tagOfTaker(ticket);
    if (!tag || !taker || taker === tag) return ticket;
    return { ...(await ask(ticketQuestion({ from, nonce }, tag))), hiddenBy: usedBy };
  }

  const [own, other] = await Promise.all([readSlot(order.own), order.other ? readSlot(order.other) : {}]);
  return { account, own, other };
}

/** Asks each node once for the transaction that has used a ticket. */
export async function findTransaction(ask: Ask, ticket: Pick<Body, "from" | "nonce">, { id, tag }: UsedBy): Promise<Body | undefined> {
  const refuse = ({ usedBy }: Ticket): PosnetError | undefined => {
    const isShown = usedBy?.body && usedBy.id === id;
    return isShown ? undefined : new PosnetError("not_known", "its block is pruned");
  };
  const found = await ask({ ...ticketQuestion(ticket, tag), refuse }).catch(() => undefined);
  return found?.usedBy?.body;
}

export function isTaken({ usedBy, pending }: Slot): boolean {
  return usedBy !== undefined || pending !== undefined;
}

/** Whether a nameless transaction has used a ticket, or is pending with it. */
export function isTakenNamelessly(slot: Slot): boolean {
  return isTaken(slot) && !tagOfTaker(slot);
}

/** What a record says by itself. It is `unknown` for a nameless transaction that no node shows. */
export function statusOf({ tag, content, unpaid, body }: UsedBy): "partly paid" | "paid" | "cancelled" | "unknown" {
  if (unpaid > 0) return "partly paid";
  if (tag) return content ? "paid" : "cancelled";
  if (!body) return "unknown";
  return cancelsTicket(body) ? "cancelled" : "paid";
}

/** Whether a record is that of a run whose unpaid deals can still be paid or cancelled. Any other record is permanent. */
export function isOpenRun(record: UsedBy | undefined): boolean {
  return record?.content !== undefined && record.unpaid > 0;
}

/** Whether a nameless transaction has the ticket of NAME#1, and is not shown to be a final cancellation. */
export function hasNamelessRun(firstDeal: Slot): boolean {
  const isCancelled = firstDeal.usedBy !== undefined && statusOf(firstDeal.usedBy) === "cancelled";
  return isTakenNamelessly(firstDeal) && !isCancelled;
}

function tagOfTaker({ usedBy, pending }: Slot): string | undefined {
  if (usedBy) return usedBy.tag;

  const field = pending && fieldOf(pending);
  return field && bytesToHex(field.tag);
}
