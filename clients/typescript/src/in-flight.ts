import type { Account } from "./answers.js";
import { type Body, firstTime } from "./transaction.js";

/** The sending of one transaction, while it lasts. */
export interface Submission {
  readonly id: string;
  readonly mayBeAccepted: boolean;
  /** `InFlight` adds the IDs of the transactions with its ticket that are sent at the same time, its own included. */
  readonly concurrent: Set<string>;
}

interface Entry {
  body: Body;
  /** Undefined if no call is sending it, and a node may have accepted it. */
  submission?: Submission;
}

/**
 * Remembers, by ticket, the transactions that are being sent, or that a node may have accepted. Nothing else keeps a call from
 * reporting such a payment as refused, or its name as unused. They may have expired.
 */
export class InFlight {
  readonly #byTicket = new Map<string, Entry[]>();

  /** The transactions with the ticket of `tx`. */
  all(tx: Body): Body[] {
    return this.#entries(tx).map(({ body }) => body);
  }

  /** Those that a node may have accepted. Two calls that are refused at the same time do not make each other's outcome unknown. */
  accepted(tx: Body): Body[] {
    return this.#entries(tx).flatMap(({ body, submission }) => (!submission || submission.mayBeAccepted ? [body] : []));
  }

  /** Records that a node may have accepted a transaction. It replaces the same one with another fee. */
  add(tx: Body): void {
    const others = this.#entries(tx).filter(({ body, submission }) => submission || body.validUntil !== tx.validUntil);
    this.#set(tx, [{ body: tx }, ...others]);
  }

  /** Forgets the transactions with the ticket of `tx` for which `isOver` holds. */
  drop(tx: Body, isOver: (known: Body) => boolean): void {
    this.#set(tx, this.#entries(tx).filter(({ body }) => !isOver(body)));
  }

  /** Records a submission, and returns the function that ends it. */
  beginSending(tx: Body, submission: Submission): () => void {
    const entries = [{ body: tx, submission }, ...this.#entries(tx)];
    this.#set(tx, entries);
    for (const { submission: other } of entries) {
      other?.concurrent.add(submission.id);
      if (other) submission.concurrent.add(other.id);
    }
    return () => this.#set(tx, this.#entries(tx).filter((entry) => entry.submission !== submission));
  }

  #entries(tx: Body): Entry[] {
    return this.#byTicket.get(keyOf(tx)) ?? [];
  }

  #set(tx: Body, entries: Entry[]): void {
    if (entries.length > 0) this.#byTicket.set(keyOf(tx), entries);
    else this.#byTicket.delete(keyOf(tx));
  }
}

/** Whether no block after the one at which an account was read can have a transaction. */
export function hasExpired(account: Account, validUntil: bigint): boolean {
  return validUntil <= (validUntil < firstTime ? account.height : Date.parse(account.blockTime ?? ""));
}

function keyOf(tx: Body): string {
  return `${tx.from} ${tx.nonce}`;
}
