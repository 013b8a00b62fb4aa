import type { Account } from "./answers.js";
import { type Body, firstTime } from "./transaction.js";

/**
 * Remembers, by ticket, the transactions that a node may have accepted: one for each expiry. Without an outbox, nothing
 * else keeps a later call from reporting such a payment as refused, or its name as unused.
 */
export class InFlight {
  readonly #left = new Map<string, Body[]>();
  /**
   * The submissions that are under way. Only `all` has them, because two calls that are refused at the same time must
   * not make each other's outcome unknown.
   */
  readonly #sending = new Map<string, Body[]>();

  has(tx: Body): boolean {
    return this.#left.has(keyOf(tx));
  }

  /** The transactions with the ticket of `tx` that calls have left or are submitting. They may have expired. */
  all(tx: Body): Body[] {
    return [this.#sending, this.#left].flatMap((byTicket) => byTicket.get(keyOf(tx)) ?? []);
  }

  add(tx: Body): void {
    update(this.#left, tx, (left) => [tx, ...left.filter(({ validUntil }) => validUntil !== tx.validUntil)]);
  }

  /** Forgets the transactions with the ticket of `tx` for which `isOver` holds. */
  drop(tx: Body, isOver: (validUntil: bigint) => boolean): void {
    for (const byTicket of [this.#sending, this.#left]) {
      update(byTicket, tx, (known) => known.filter(({ validUntil }) => !isOver(validUntil)));
    }
  }

  /** Records a submission, and returns the function that ends it. */
  beginSending(tx: Body): () => void {
    const own = { ...tx }; // several calls may send one file
    update(this.#sending, tx, (sending) => [own, ...sending]);
    return () => update(this.#sending, tx, (sending) => sending.filter((other) => other !== own));
  }
}

/** Whether no block after the one at which an account was read can have a transaction. */
export function hasExpired(account: Account, validUntil: bigint): boolean {
  return validUntil <= (validUntil < firstTime ? account.height : Date.parse(account.blockTime ?? ""));
}

function update(byTicket: Map<string, Body[]>, tx: Body, change: (known: Body[]) => Body[]): void {
  const changed = change(byTicket.get(keyOf(tx)) ?? []);
  if (changed.length > 0) byTicket.set(keyOf(tx), changed);
  else byTicket.delete(keyOf(tx));
}

function keyOf(tx: Body): string {
  return `${tx.from} ${tx.nonce}`;
}
