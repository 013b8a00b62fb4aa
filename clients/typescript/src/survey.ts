// Limits how often all nodes are asked for their losses. Durations are in milliseconds.
import { until } from "./time.js";

/** For how long the answers count. */
const interval = 60_000;

/** Its requests outlast the call that starts them, because other calls rely on their answers. */
export class Survey {
  readonly #askAll: () => Promise<void>;
  #began = -Infinity;
  #running: Promise<void> | undefined;

  constructor(askAll: () => Promise<void>) {
    this.#askAll = askAll;
  }

  /** Waits for answers that are younger than `maxAge`, but no longer than `maxWait`. */
  async wait(maxWait: number, maxAge = interval): Promise<void> {
    const age = Math.abs(Date.now() - this.#began); // the clock may have been set back
    if (age >= maxAge) this.#start();
    if (this.#running) await until(Date.now() + maxWait, this.#running).catch(() => {});
  }

  #start(): void {
    const running = this.#askAll().finally(() => {
      if (this.#running === running) this.#running = undefined;
    });
    this.#began = Date.now();
    this.#running = running;
  }
}
