// Durations are in milliseconds, and deadlines in Unix milliseconds.

/** Timers fire at once if their delay is longer than this. */
const longestTimer = 2 ** 31 - 1;

export function sleep(duration: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const abort = () => {
      clearTimeout(timer);
      reject(signal!.reason);
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener("abort", abort);
      resolve();
    }, duration);
    signal?.addEventListener("abort", abort, { once: true });
  });
}

/** Returns the result of `work`, or abandons it and throws the signal's reason. */
export async function unlessAborted<T>(signal: AbortSignal | undefined, work: () => Promise<T>): Promise<T> {
  if (!signal) return work();
  signal.throwIfAborted();

  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const abort = () => reject(signal.reason);
  signal.addEventListener("abort", abort);
  try {
    return await Promise.race([work(), aborted]);
  } finally {
    signal.removeEventListener("abort", abort);
  }
}

/** Returns the result of `work`, or abandons it and throws at the deadline. */
export async function until<T>(deadline: number, work: T | PromiseLike<T>): Promise<T> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const left = Math.min(Math.max(deadline - Date.now(), 0), longestTimer);
  const timer = setTimeout(() => reject(new Error("no answer before the timeout")), left);

  try {
    return await Promise.race([work, late]);
  } finally {
    clearTimeout(timer);
  }
}
