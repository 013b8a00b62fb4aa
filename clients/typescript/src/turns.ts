import { until } from "./time.js";

/** Lets the payments of each account choose their nonces one at a time. */
export class Turns {
  /** For each account, a promise that resolves when all turns requested so far have ended. */
  readonly #last = new Map<string, Promise<unknown>>();

  /** Waits for the account's turn, and returns the function that ends it. It throws at the deadline. */
  async take(address: string, deadline: number): Promise<() => void> {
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
}
