// Limits the requests of all calls to one address: "Load" in docs/client-rules.md. Durations are in milliseconds.
import { unlessAborted, until } from "./time.js";

/** The most requests in flight. They are counted apart, so that a halted chain does not delay reads. */
const mostPrompt = 64;
const mostWaiting = 128;
/** For how long an address that is overloaded gets no request: without Retry-After, and at most. */
const defaultBackoff = 250;
const longestBackoff = 60_000;

export class Throttle {
  /** For requests that a node answers at once. */
  readonly prompt = new Slots(mostPrompt);
  /** For submissions that wait. A read that waits for news needs no slot: it may last for months. */
  readonly waiting = new Slots(mostWaiting);
  #backoff: { until: number; reason: Error } | undefined;

  /** What is left of a backoff, or 0. */
  get backoffLeft(): number {
    const left = (this.#backoff?.until ?? 0) - Date.now();
    return left > 0 && left <= longestBackoff ? left : 0; // the clock may have been set back
  }

  /** The answer that has asked for the backoff, while that lasts. */
  get backoffReason(): Error | undefined {
    return this.backoffLeft > 0 ? this.#backoff?.reason : undefined;
  }

  backOff(duration: number, reason: Error): void {
    const limited = Math.min(Math.max(duration, defaultBackoff), longestBackoff);
    if (limited > this.backoffLeft) this.#backoff = { until: Date.now() + limited, reason };
  }
}

/** A semaphore that serves its callers in order. */
export class Slots {
  #free: number;
  readonly #queue = new Set<() => void>();

  constructor(count: number) {
    this.#free = count;
  }

  /** Returns whether it has got a slot within `patience`, and before the signal. */
  async acquire(patience: number, signal: AbortSignal | undefined): Promise<boolean> {
    if (this.#free > 0) {
      this.#free--;
      return true;
    }

    const { promise: granted, resolve: grant } = Promise.withResolvers<void>();
    this.#queue.add(grant);
    await unlessAborted(signal, () => until(Date.now() + patience, granted)).catch(() => {});

    const wasWaiting = this.#queue.delete(grant);
    grant(); // ends the timer
    return !wasWaiting;
  }

  release(): void {
    const [grant] = this.#queue;
    if (!grant) {
      this.#free++;
      return;
    }
    this.#queue.delete(grant);
    grant();
  }
}

/** The delay in a header Retry-After, which has seconds or a date. It is 0 if there is no valid one. */
export function readRetryAfter(header = ""): number {
  const delay = /^\d+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - Date.now();
  return delay > 0 ? Math.min(delay, longestBackoff) : 0;
}
