import type { ErrorCode } from "./api.js";

/** Why something did not work. Branch on `code`; the message is for people and says what to do. */
export class PosnetError extends Error {
  override name = "PosnetError";

  constructor(
    /**
     * A code of the API, or
     * - `unreachable`: no node answered in time.
     * - `node_too_old`: the node answers without a header that clients need, or a proxy removes it.
     * - `redirected`: the URL answers with a redirect that the request cannot follow. The message has its target.
     * - `not_known`: the payment may be final, or may still become final. Call `pay` again with the same name.
     * - `cancelled`: a cancellation has closed the name. It never pays again.
     * - `other_payment`: the name belongs to a different payment.
     * - `signer_failed`: the signer threw an error, was too late, or returned an invalid signature.
     * - `already_paid`: a payment has used the name that was to be cancelled, proposed or approved.
     * - `no_ticket`: the outbox holds the name with an ordinary nonce, which only `pay` can follow.
     * - `no_name`: the approval file has lost its name. Give that in `once`.
     * - `not_asked`: the approval would not count.
     * - `long_expiry`: the account would give under an expiry that it has not accepted.
     */
    readonly code:
      | ErrorCode
      | "unreachable"
      | "node_too_old"
      | "redirected"
      | "not_known"
      | "cancelled"
      | "other_payment"
      | "signer_failed"
      | "already_paid"
      | "no_ticket"
      | "no_name"
      | "not_asked"
      | "long_expiry",
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** A reader of entries has a position in blocks that a recovery has undone. Its code is `cursor_ahead`. */
export class LossError extends PosnetError {
  constructor(
    message: string,
    /** The height from which the reader must undo what it has read. */
    readonly firstLostHeight: number,
    /** The cursor at which it continues afterwards, without `blockHash`. */
    readonly resume: string,
  ) {
    super("cursor_ahead", `blocks from height ${firstLostHeight} on are lost: ${message}`);
  }
}

/** The transaction that has paid an invoice first. */
export interface EarlierPayment {
  id: string;
  /** Of its block, in RFC 3339. */
  time: string;
  /** What it paid for the invoice, in base units. */
  amount: bigint;
}

/** Another name, or a nameless transaction, has paid an invoice of a payment. Its code is `invoice_paid`. */
export class InvoicePaidError extends PosnetError {
  constructor(
    message: string,
    /** The index, from 0, of the first part with such an invoice. It is 0 for a single payment. */
    readonly part: number,
    /** Of the block that has paid it. */
    readonly height: number,
    /** Undefined if no node has that block. */
    readonly earlier?: EarlierPayment,
  ) {
    super("invoice_paid", message);
  }
}

/** Whether `error` is a PosnetError with one of the codes. */
export function hasCode(error: unknown, ...codes: string[]): error is PosnetError {
  return error instanceof PosnetError && codes.includes(error.code);
}

/** The message of anything that was thrown. */
export function reason(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The error for a payment whose outcome is unknown. */
export function unknownOutcome(name: string, why: string, cause?: unknown): PosnetError {
  const advice = "repeat the call with the same name";
  return new PosnetError("not_known", `it is not known yet whether "${name}" is paid (${why}): ${advice}`, { cause });
}

export function noNames(): PosnetError {
  const fact = "a new name needs protocol version 4, which this chain has not reached";
  const onKubernetes = `kubectl patch posnet NAME --type merge -p '{"spec":{"upgrade":{"version":4}}}'`;
  return new PosnetError("unknown_kind", `${fact}: start its nodes with 'posnet node --upgrade 4@HEIGHT', or run ${onKubernetes}`);
}
