import type { ErrorCode } from "./api.js";
import type { Signed } from "./signed.js";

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
     * - `cancelled`: a cancellation has used the name's ticket. The name never pays again.
     * - `other_payment`: the name belongs to a different payment.
     * - `bad_outbox`: the outbox did not keep what it was given.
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
      | "bad_outbox"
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

/** A reader of entries or events has a position in blocks that a recovery has undone. Its code is `cursor_ahead`. */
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

/** A payment must continue with the transaction that the outbox holds for its name, which has an ordinary nonce. */
export class OtherNonce extends PosnetError {
  constructor(
    name: string,
    readonly stored: Signed,
  ) {
    super("not_known", unknownOutcome(name, "the outbox holds it without a ticket").message);
  }
}

/** A payment must continue under the name by which the outbox holds it. */
export class OtherName extends PosnetError {
  constructor(
    name: string,
    readonly storedAs: string,
  ) {
    super("not_known", unknownOutcome(name, `the outbox holds it as "${storedAs}"`).message);
  }
}

export function noTickets(): PosnetError {
  const fact = "a name needs protocol version 3, which this chain has not reached";
  const onKubernetes = `kubectl patch posnet NAME --type merge -p '{"spec":{"upgrade":{"version":3}}}'`;
  return new PosnetError("unknown_kind", `${fact}: start its nodes with 'posnet node --upgrade 3@HEIGHT', or run ${onKubernetes}`);
}
