// The two forms of a cancellation. The rules are in "Lookups and cancellations" in docs/client-rules.md.
import { parseAddress } from "./address.js";
import type { Ask } from "./agreement.js";
import { largest } from "./amount.js";
import * as cbor from "./cbor.js";
import { type Body, type Contents, equalContents } from "./transaction.js";

/** Whether a transaction with a ticket has one of the forms in which clients write a cancellation. */
export function isTicketCancellation(tx: Body): boolean {
  const toItself: Contents = { kind: "transfer", to: tx.from, amount: 1n, memo: new Uint8Array() };
  return equalContents(tx, toItself) || cancelsWithoutPos(tx);
}

export function cancelsWithoutPos(tx: Body): boolean {
  return tx.kind === "adjust" && equalContents(tx, emptyAdjust(tx.to));
}

/** A cancellation in the form for a sender whose balance is only the fee, so that it cannot transfer a base unit. */
export async function withoutPos(ask: Ask, cancellation: Body): Promise<Body> {
  const validator = await ask({ path: "/genesis", read: firstValidator });
  return { ...cancellation, ...emptyAdjust(validator) };
}

/** It may add nothing to a bond, and has the largest target, so it changes no stake. */
function emptyAdjust(validator: string): Contents {
  return { kind: "adjust", to: validator, amount: 0n, memo: new Uint8Array(), payload: cbor.encode(largest) };
}

/** A validator of the genesis stays registered. */
function firstValidator(genesis: unknown): string {
  const [{ address }] = (genesis as { validators: [{ address: string }] }).validators;
  parseAddress(address); // throws if it is malformed
  return address;
}
