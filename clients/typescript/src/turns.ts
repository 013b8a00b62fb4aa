import { isWorkerd } from "./runtime.js";
import { sleep, until } from "./time.js";

/** How often a call in workerd looks whether its turn has come, in milliseconds. */
const pollInterval = 10;

/** Lets the payments of each account choose their nonces one at a time. */
export class Turns {
  /** For each account, a promise that resolves when all turns requested so far have ended. */
  readonly #last = new Map<string, Promise<unknown>>();
  /** In workerd: for each account, the call that has the turn. If that is dropped, its turn ends at its deadline. */
  readonly #holders = new Map<string, { deadline: number }>();

  /** Waits for the account's turn, and returns the function that ends it. It throws at the deadline. */
  async take(address: string, deadline: number): Promise<() => void> {
    if (isWorkerd()) return this.#poll(address, deadline);

    let end!: () => void;
    const ended = new Promise<void>((resolve) => (end = resolve));
    const previous = this.#last.get(address) ?? Promise.resolve();
    const last = previous.then(() => ended);
    this.#last.set(address, last);
    void last.then(() => {
      if (this.#last.get(address) === last) this.#last.delete(address);
    });

    try {
      await until(deadline, previous);
      return end;
    } catch (error) {
      end();
      throw error;
    }
  }

  async #poll(address: string, deadline: number): Promise<() => void> {
    while (Date.now() < (this.#holders.get(address)?.deadline ?? 0)) {
      if (Date.now() >= deadline) throw new Error("no turn before the timeout");
      await sleep(pollInterval);
    }

    const holder = { deadline };
    this.#holders.set(address, holder);
    return () => {
      if (this.#holders.get(address) === holder) this.#holders.delete(address);
    };
  }
}
