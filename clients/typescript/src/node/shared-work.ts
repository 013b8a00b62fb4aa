// Lets concurrent callers share a piece of work, such as a sync.

type Work<T> = () => Promise<T>;

/**
 * Returns a function that ends with a run of `work` that began after it was called. One run is active at a time, and
 * all calls that arrive meanwhile share the next.
 */
export function inRounds(work: Work<void>): Work<void> {
  let last: Promise<void> = Promise.resolve();
  let next: Promise<void> | undefined;

  function begin(): Promise<void> {
    next = undefined;
    return work();
  }

  return () => {
    next ??= last.then(begin, begin);
    last = next;
    return next;
  };
}

/** Returns a function whose calls all share one run of `work`. After a failure, the next call runs it again. */
export function untilDone<T>(work: Work<T>): Work<T> {
  let run: Promise<T> | undefined;

  return () => {
    run ??= work().catch((error: unknown) => {
      run = undefined;
      throw error;
    });
    return run;
  };
}
