// One payment's view of an earlier release's outbox: its own entry, and the stored index of transactions by ID.
import { reason, unknownOutcome } from "./errors.js";
import { decode, type Signed } from "./signed.js";
import { until } from "./time.js";

/** Releases up to 0.10.0 stored a copy of each transaction with an ordinary nonce under this prefix and its ID. */
export const indexPrefix = "posnet-tx-";

/** How long an outbox may take even if the caller's time is over, in milliseconds. */
const shortestLimit = 2_000;

/** Where releases up to 0.11.0 stored payments before they sent them. It is only read, to finish those payments. */
export interface Outbox {
  /** Returns the stored value, or null, undefined or "" if there is none. It must throw if it cannot tell. */
  get(name: string): Promise<string | null | undefined> | string | null | undefined;
  /** @deprecated It is never called. */
  put?(name: string, signed: string, replaces?: string): unknown;
}

export class Entry {
  readonly #outbox: Outbox;
  readonly #name: string;
  readonly #genesisHash: string;
  readonly #deadline: number;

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
      return decode(text, this.#genesisHash);
    } catch (error) {
      const why = `damaged or of another chain (after a reset, give no outbox): ${reason(error)}`;
      throw unknownOutcome(this.#name, `the stored payment is ${why}`, error);
    }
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
    const value = await until(Math.max(this.#deadline, Date.now() + shortestLimit), this.#outbox.get(name));
    return value ? String(value) : undefined;
  }
}
