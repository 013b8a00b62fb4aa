import type { Account } from "./answers.js";
import { type Body, firstTime } from "./transaction.js";

/**
 * Remembers, by ticket, the expiries of transactions that a node may have accepted. Without an outbox, nothing else
 * keeps a later call from reporting such a payment as refused.
 */
export class InFlight {
  readonly #expiries = new Map<string, Set<bigint>>();

  has(tx: Body): boolean {
    return this.#expiries.has(keyOf(tx));
  }

  add(tx: Body): void {
    const expiries = this.#expiries.get(keyOf(tx)) ?? new Set();
    this.#expiries.set(keyOf(tx), expiries.add(tx.validUntil));
  }

  /** Forgets the transactions with the ticket of `tx` for which `isOver` holds. */
  drop(tx: Body, isOver: (validUntil: bigint) => boolean): void {
    const left = [...(this.#expiries.get(keyOf(tx)) ?? [])].filter((validUntil) => !isOver(validUntil));
    if (left.length > 0) this.#expiries.set(keyOf(tx), new Set(left));
    else this.#expiries.delete(keyOf(tx));
  }
}

/** Whether no block after the one at which an account was read can have a transaction. */
export function hasExpired(account: Account, validUntil: bigint): boolean {
  return validUntil <= (validUntil < firstTime ? account.height : Date.parse(account.blockTime ?? ""));
}

function keyOf(tx: Body): string {
  return `${tx.from} ${tx.nonce}`;
}
