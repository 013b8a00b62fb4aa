// What the records of a name mean for a payment or a cancellation. The tables are in "The steps of a payment" and "What began
// without the field" in docs/client-rules.md.
import { bytesToHex } from "@noble/hashes/utils.js";

import type { Ask } from "./agreement.js";
import { conflict } from "./conflict.js";
import { hasCode, PosnetError, unknownOutcome } from "./errors.js";
import { contentOf, fieldOf, withoutField } from "./name-field.js";
import { findTransaction, isOpenRun, isTaken, isTakenNamelessly, type NameState, type Slot, statusOf } from "./name-state.js";
import { firstDealOf } from "./names.js";
import type { Order } from "./order.js";
import { samePayments } from "./parts.js";
import { hasNames, type UsedBy } from "./ticket.js";
import type { Body } from "./transaction.js";

/** A transaction that is still needed. */
export interface Step {
  /** The name whose ticket it has. */
  name: string;
  want: Body;
  /** What waits with that ticket. */
  pending: Body | undefined;
}

/**
 * Returns the record that has fulfilled an order, or undefined if its transaction can still be sent. Otherwise it throws the reason.
 * `open` has the transactions with the order's ticket that may still become final.
 */
export async function judgeOrder(ask: Ask, order: Order, state: NameState, open: Body[]): Promise<UsedBy | undefined> {
  const { own, other } = state;
  const record = own.usedBy ?? (order.want.name ? undefined : own.hiddenBy);
  if (order.cancels) return judgeCancellation(order, record, other);
  if (record && pays(record, order.want)) return record;

  const obstacle = obstacleIn(order, other);
  const saysCancelled = hasCode(obstacle, "cancelled");
  if (record) {
    // A nameless cancellation of one ticket does not show that the other has paid nothing.
    const yields = obstacle && !saysCancelled && !record.tag && statusOf(record) === "cancelled";
    throw yields ? obstacle : await refusalBy(ask, order, record);
  }

  const isOvertaken = saysCancelled && own.pending && order.other?.of === "first deal";
  if (!obstacle || isOvertaken) return undefined;

  // The chain does not know that the other ticket excludes a nameless transaction.
  const mayBePaid = open.some((tx) => !tx.name);
  throw mayBePaid ? unknownOutcome(order.name, "the name is used, but another transaction with it may still become final") : obstacle;
}

/** Whether a record of a transaction's own ticket is that of its payments. */
export function pays({ tag, content, body }: UsedBy, want: Body): boolean {
  if (!tag) return body !== undefined && samePayments(want, body);

  // The content of a run's deal is not verified, so its transaction has the last word.
  const wanted = fieldOf(want)?.content ?? contentOf(want);
  return content === bytesToHex(wanted) && (!body || samePayments(want, body));
}

/** The transactions that the cancellation of a name still needs, in the order in which to send them. */
export function cancellationSteps(order: Order, { account, own, other }: NameState): Step[] {
  const { name, want } = order;
  const whole = { name, want, pending: own.pending };
  if (isOpenRun(own.usedBy)) return [whole];

  refuseIfPaid(order, own.usedBy, other);
  if (own.usedBy?.tag) return [];

  const hasNamelessRecord = [own, other].some(({ usedBy }) => usedBy && !usedBy.tag);
  if (hasNames(account) && !hasNamelessRecord) return [whole];

  const isFree = ({ usedBy, hiddenBy }: Slot) => !usedBy && !hiddenBy;
  const nameless = withoutField(want);
  const ofOwn = isFree(own) ? [{ ...whole, want: nameless }] : [];
  const ofFirstDeal = { name: firstDealOf(name), want: { ...nameless, nonce: order.other!.nonce }, pending: other.pending };
  if (!isFree(other)) return ofOwn;
  return other.pending && !own.pending ? [ofFirstDeal, ...ofOwn] : [...ofOwn, ofFirstDeal];
}

/** `judgeOrder` for a cancellation whose form is fixed, as in a file. */
function judgeCancellation(order: Order, record: UsedBy | undefined, other: Slot): UsedBy | undefined {
  const { name, want } = order;
  if (want.name && isOpenRun(record)) return undefined;

  refuseIfPaid(order, record, other);
  if (!record && want.name && other.usedBy && !other.usedBy.tag) {
    throw new PosnetError("bad_nonce", `a nameless cancellation has used a ticket of "${name}": propose the cancellation again`);
  }
  return record;
}

/** Throws unless each record of a name is that of a cancellation. */
function refuseIfPaid({ name, other: place }: Order, own: UsedBy | undefined, other: Slot): void {
  // The record of a name with the field covers its first deal.
  const counts = place?.of === "run" || (isTakenNamelessly(other) && !own?.tag);
  const records = [own, counts ? other.usedBy : undefined].filter((record) => record !== undefined);

  const paid = records.find((record) => !["cancelled", "unknown"].includes(statusOf(record)));
  if (paid) {
    const isStopped = paid.unpaid > 0 && !paid.content;
    const rest = isStopped ? ". The rest of the run is cancelled" : ". It is a run, whose unpaid rows 'posnet tx cancel' stops";
    const isRun = paid.unpaid > 0 || (paid !== own && place?.of === "first deal");
    const fact = `"${name}" is ${statusOf(paid)}, and ${used(paid)}`;
    throw new PosnetError("already_paid", `it is too late to cancel: ${fact}${isRun ? rest : ""}`);
  }

  const unreadable = records.find((record) => statusOf(record) === "unknown");
  if (unreadable) throw notShown(name, unreadable);
}

/** Why the other ticket of an order leaves no room for its payments. */
function obstacleIn({ name, want, other: place }: Order, other: Slot): PosnetError | undefined {
  const { usedBy } = other;
  const isDealWithField = place?.of === "run" && want.name;
  if (isDealWithField) {
    if (!usedBy || usedBy.content === bytesToHex(fieldOf(want)!.content)) return undefined;
  } else if (!(place?.of === "run" ? isTaken(other) : isTakenNamelessly(other))) {
    return undefined;
  }

  if (!usedBy) return unknownOutcome(name, "another transaction is pending under its name");

  const isCancelled = usedBy.tag ? !usedBy.content : statusOf(usedBy) === "cancelled";
  if (isCancelled) return cancelled(name, usedBy);

  const fact = place?.of === "run" ? "is a deal of a run whose name was given to other payments" : "is the name of a run";
  return new PosnetError("other_payment", `"${name}" ${fact}: see transaction ${usedBy.id} in block ${usedBy.height}`);
}

/** The error for a payment whose ticket has a record that does not pay it. */
async function refusalBy(ask: Ask, { name, want }: Order, record: UsedBy): Promise<PosnetError> {
  const status = statusOf(record);
  if (status === "unknown") return notShown(name, record);
  if (status === "cancelled") return cancelled(name, record);

  const body = status === "paid" ? (record.body ?? (await findTransaction(ask, want, record))) : undefined;
  if (body) return conflict(ask, name, body, want, used(record));

  const owner = status === "paid" ? "another payment, or to a run" : "a run that is partly paid";
  return new PosnetError("other_payment", `"${name}" was given to ${owner}: ${used(record)}`);
}

function cancelled(name: string, { id }: UsedBy): PosnetError {
  return new PosnetError("cancelled", `"${name}" was cancelled by transaction ${id}`);
}

function notShown(name: string, record: UsedBy): PosnetError {
  return unknownOutcome(name, `${used(record)}, and no node that was asked shows what it paid`);
}

export function used({ id, height }: UsedBy): string {
  return `transaction ${id} in block ${height} has used its ticket`;
}
