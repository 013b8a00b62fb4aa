// Limits how often all nodes are asked for their losses. Durations are in milliseconds.
import { isWorkerd } from "./runtime.js";
import { unlessAborted, until } from "./time.js";

/** For how long the answers count. */
const interval = 60_000;

/** Its requests outlast the call that starts them, because other calls rely on their answers. */
export class Survey {
  readonly #askAll: () => Promise<void>;
  #began = -Infinity;
  #running: Promise<void> | undefined;
  #waiters = 0;

  constructor(askAll: () => Promise<void>) {
    this.#askAll = askAll;
  }

  get isAwaited(): boolean {
    return this.#waiters > 0;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Waits for answers that are younger than `maxAge`, but no longer than `maxWait`. */
  async wait(maxWait: number, signal?: AbortSignal, maxAge = interval): Promise<void> {
    signal?.throwIfAborted();
    const age = Math.abs(Date.now() - this.#began); // the clock may have been set back
    const needsOwn = this.#running !== undefined && isWorkerd();
    if (age >= maxAge || needsOwn) this.#start();
    const running = this.#running;
    if (!running) return;

    this.#waiters++;
    await until(Date.now() + maxWait, unlessAborted(signal, () => running)).catch(() => {});
    this.#waiters--;
    signal?.throwIfAborted();
  }

  /** Makes the next call ask again. */
  discard(): void {
    this.#began = -Infinity;
  }

  #start(): void {
    const running = this.#askAll().finally(() => {
      // In a busy Worker, the latest survey might never be the one that has ended.
      if (this.#running === running || isWorkerd()) this.#running = undefined;
    });
    this.#began = Date.now();
    this.#running = running;
  }
}
