// One payment's view of the caller's outbox: its own entry, and the stored index of transactions by ID.
import { OtherName, reason, unknownOutcome } from "./errors.js";
import { visibleName } from "./names.js";
import { decode, type Signed } from "./signed.js";
import { until } from "./time.js";

/** Releases up to 0.10.0 stored a copy of each transaction with an ordinary nonce under this prefix and its ID. */
export const indexPrefix = "posnet-tx-";

/** How long an outbox may take even if the caller's time is over, in milliseconds. */
const shortestLimit = 2_000;

/** Stores payments before they are sent. It must outlive the program: use the database that holds your orders. */
export interface Outbox {
  /** Returns the stored value, or null, undefined or "" if there is none. It must throw if it cannot tell. */
  get(name: string): Promise<string | null | undefined> | string | null | undefined;
  /**
   * Stores `signed` durably before it returns. If several programs pay, it must atomically compare the current value
   * with `replaces` (undefined: no value), and change nothing if they differ.
   */
  put(name: string, signed: string, replaces?: string): unknown;
}

export class Entry {
  readonly #outbox: Outbox;
  readonly #name: string;
  readonly #genesisHash: string;
  readonly #deadline: number;
  /** The last transaction that was read or written. Its text is not verified again. */
  #verified: Signed | undefined;

  constructor(outbox: Outbox, name: string, genesisHash: string, deadline: number) {
    this.#outbox = outbox;
    this.#name = name;
    this.#genesisHash = genesisHash;
    this.#deadline = deadline;
  }

  /** Returns the stored transaction. If it is unreadable or damaged, it may have been sent: the outcome is unknown. */
  async read(): Promise<Signed | undefined> {
    let text: string | undefined;
    try {
      text = await this.#get(this.#name);
    } catch (error) {
      throw unknownOutcome(this.#name, `the outbox cannot be read: ${reason(error)}`, error);
    }
    if (text === undefined) return undefined;

    try {
      if (text !== this.#verified?.text) this.#verified = decode(text, this.#genesisHash);
      return this.#verified;
    } catch (error) {
      const why = `damaged or of another chain (after a reset, use a new outbox): ${reason(error)}`;
      throw unknownOutcome(this.#name, `the stored payment is ${why}`, error);
    }
  }

  /** Returns the transaction that is stored under the name as a person reads it, if that is another name. */
  async readVisible(): Promise<Signed | undefined> {
    const visible = visibleName(this.#name);
    const isOtherName = visible !== this.#name && visible !== "" && !visible.startsWith(indexPrefix);
    return isOtherName ? new Entry(this.#outbox, visible, this.#genesisHash, this.#deadline).read() : undefined;
  }

  /** Throws `OtherName` if the payment that `readVisible` finds has to be continued in place of a new one. */
  async checkVisible(): Promise<void> {
    const stored = await this.readVisible();
    if (stored) throw new OtherName(this.#name, visibleName(this.#name));
  }

  /** Tries to replace a transaction. Only `read` tells whether another caller was first. */
  async write(signed: Signed, replaces: Signed | undefined): Promise<void> {
    this.#verified = signed;
    await this.#limit(this.#outbox.put(this.#name, signed.text, replaces?.text));
  }

  /** Whether the index shows that a transaction belongs to another name. */
  async hasOtherName(id: string): Promise<boolean> {
    try {
      const copy = await this.#get(indexPrefix + id.slice(0, 32));
      if (!copy) return false;

      const { name } = JSON.parse(copy) as { name?: string };
      return decode(copy, this.#genesisHash).id === id && name !== this.#name;
    } catch {
      return false;
    }
  }

  async #get(name: string): Promise<string | undefined> {
    const value = await this.#limit(this.#outbox.get(name));
    return value ? String(value) : undefined;
  }

  #limit<T>(work: T | PromiseLike<T>): Promise<T> {
    return until(Math.max(this.#deadline, Date.now() + shortestLimit), work);
  }
}
