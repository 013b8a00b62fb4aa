// The table "Outcomes" of docs/client-rules.md, as pure functions.
import { expect, isCount } from "./answers.js";
import type * as api from "./api.js";
import { delayInOutcome } from "./delay.js";
import { paymentsOf, sharePayment } from "./parts.js";
import { isTicket } from "./ticket.js";
import { type Body, bodyOf, equalContents, idOf } from "./transaction.js";

export interface Paid {
  /** Of the transaction. */
  id: string;
  /** Of its block. */
  height: number;
  /**
   * Whether the call paid nothing, because the name was paid before a node first answered it. It is not enumerable: the
   * results of all calls for one payment are equal.
   */
  readonly earlier?: boolean;
}

/** The result of a call for its caller. */
export function receipt({ id, height }: Paid, earlier: boolean): Paid {
  return Object.defineProperty({ id, height }, "earlier", { value: earlier });
}

/** Another transaction with the same sender and nonce. */
export interface Rival {
  id: string;
  body: Body;
}

/** A node's well-formed answer about a transaction. `height` is the last block that the answer considers. */
export type Outcome = { height: number } & (
  | { status: "pending"; by?: never; delay?: string }
  | { status: "final"; by?: never; paid: Paid }
  | { status: "expired"; by?: never }
  | { status: "replaced"; by?: Rival & Paid; usedTicket?: boolean }
);

export type Verdict =
  | { state: "pending" }
  | { state: "paid"; paid: Paid }
  | { state: "failed"; expired?: boolean }
  | { state: "cancelled"; by: string }
  /** Another transaction has used its ticket or its name. A read of the name tells which. */
  | { state: "ticket_used" }
  /** The node cannot tell which transaction used the nonce. */
  | { state: "no_history" }
  /** An equal payment used the nonce. It may have been sent in place of this one. */
  | { state: "ambiguous"; by: string };

/** `hasOtherName` says that the outbox has the transaction in `by` for another name. */
export function judge(tx: Body, outcome: Outcome, hasOtherName: boolean): Verdict {
  if (outcome.status === "pending") return { state: "pending" };
  if (outcome.status === "final") return { state: "paid", paid: outcome.paid };
  if (outcome.status === "expired") return { state: "failed", expired: true };

  const { by, usedTicket } = outcome;
  if (usedTicket) return { state: "ticket_used" };
  if (!by) return { state: "no_history" };

  const equal = equalContents(tx, by.body);
  const sameExpiry = tx.validUntil !== 0n && tx.validUntil === by.body.validUntil;
  if (equal && sameExpiry) return { state: "paid", paid: { id: by.id, height: by.height } };
  if (isCancellation(by.body) && sameExpiry) return { state: "cancelled", by: by.id };

  if (equal && !hasOtherName) return { state: "ambiguous", by: by.id };

  const inDeal = by.body.kind === "deal" && sharePayment(tx, by.body);
  if (inDeal && !hasOtherName) return { state: "ambiguous", by: by.id };
  return { state: "failed" };
}

function isCancellation(tx: Body): boolean {
  return equalContents(tx, { kind: "transfer", to: tx.from, amount: 1n, memo: new Uint8Array() });
}

/** Converts a node's answer about `tx`. It throws if the answer is malformed, or about another transaction. */
export function readOutcome(json: unknown, tx: Body, txId = idOf(tx)): Outcome {
  const { id, status, height, transaction, by, usedBy } = json as api.Outcome;
  expect(id === txId, "transaction ID");
  expect(isCount(height), "height");

  switch (status) {
    case "pending": {
      const delay = delayInOutcome(json as api.Outcome);
      return { status, height, ...(delay && { delay }) };
    }
    case "final":
      if (!transaction && usedBy && isTicket(tx.nonce)) {
        expect(usedBy.id === id && isCount(usedBy.height), "record of the ticket");
        return { status, height, paid: { id, height: usedBy.height } };
      }
      expect(transaction?.id === id && isCount(transaction.height), "final transaction");
      return { status, height, paid: { id, height: transaction.height } };
    case "expired":
      return { status, height };
    case "replaced":
      if (isTicket(tx.nonce)) return { status, height, usedTicket: true };
      if (!by) return { status, height };
      expect(isCount(by.height), "height in `by`");
      return { status, height, by: { ...readRival(by, tx), height: by.height } };
    default:
      throw new Error("invalid status");
  }
}

function readRival(by: api.Transaction, tx: Body): Rival {
  const body = bodyOf(by.tx);
  expect(body.from === tx.from && body.nonce === tx.nonce, "sender or nonce in `by`");

  // A missing field would make an equal payment look different. Later protocols may add other kinds.
  expect(typeof body.kind === "string", "kind in `by`");
  expect(paymentsOf(body).length === 0 || idOf(body) === by.id, "ID in `by`");
  return { id: by.id, body };
}
