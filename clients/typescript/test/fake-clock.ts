import fs from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import type { TestContext } from "node:test";

interface Timer {
  at: number;
  run(): void;
  /** Node's fetch calls it. */
  unref(): void;
}

/** Replaces `Date.now` and the timers until the test ends. Unlike the mock of node:test, it shows which timers are set. */
export class FakeClock {
  /** In milliseconds. */
  elapsed = 0;
  readonly timers = new Set<Timer>();

  constructor(t: TestContext) {
    const { setTimeout, clearTimeout } = globalThis;
    const { now } = Date;
    t.after(() => {
      Object.assign(globalThis, { setTimeout, clearTimeout });
      Date.now = now;
    });

    const began = now();
    Date.now = () => began + this.elapsed;
    Object.assign(globalThis, {
      setTimeout: (run: () => void, delay: number) => this.#set(run, delay),
      clearTimeout: (timer: Timer) => this.timers.delete(timer),
    });
  }

  /** Lets time pass, and runs all that is due. */
  async advance(duration: number): Promise<void> {
    const end = this.elapsed + duration;
    await settle();
    while (this.#next && this.#next.at <= end) await this.#fire(this.#next);
    this.elapsed = end;
  }

  /** Resolves when this much time has passed. */
  after(duration: number): Promise<void> {
    return new Promise((resolve) => this.#set(resolve, duration));
  }

  /** Lets as much time pass as `work` needs. */
  async finish<T>(work: Promise<T>): Promise<T> {
    const state = { hasEnded: false };
    const end = () => (state.hasEnded = true);
    work.then(end, end);

    await settle();
    while (!state.hasEnded && this.#next) await this.#fire(this.#next);
    return work;
  }

  /** Lets time pass whenever only a timer is awaited, until the test ends. A slow machine then reaches no deadline. */
  async run(t: TestContext): Promise<void> {
    const state = { hasEnded: false };
    t.after(() => (state.hasEnded = true));
    const reads = watchReads(t);

    for (await settle(); !state.hasEnded; await settle()) {
      const hasRequests = process.getActiveResourcesInfo().some((resource) => /^FSReq|CloseReq/.test(resource));
      const awaitsFiles = hasRequests || reads.size > 0;
      if (this.#next && !awaitsFiles) await this.#fire(this.#next);
    }
  }

  get #next(): Timer | undefined {
    return [...this.timers].sort((a, b) => a.at - b.at)[0];
  }

  #set(run: () => void, delay: number): Timer {
    const timer = { at: this.elapsed + Math.max(delay, 1), run, unref() {} };
    this.timers.add(timer);
    return timer;
  }

  async #fire(timer: Timer): Promise<void> {
    this.elapsed = timer.at;
    this.timers.delete(timer);
    timer.run();
    await settle();
  }
}

/** The calls of `readFile` that are in progress, until the test ends. Node does not list them as active resources. */
function watchReads(t: TestContext): ReadonlySet<unknown> {
  const { readFile } = fs;
  const install = (replacement: unknown) => {
    Object.assign(fs, { readFile: replacement });
    syncBuiltinESMExports();
  };
  t.after(() => install(readFile));

  const reads = new Set<unknown>();
  install((...args: Parameters<typeof readFile>) => {
    const read = readFile(...args).finally(() => reads.delete(read));
    reads.add(read);
    return read;
  });
  return reads;
}

/** Runs all that waits neither for a timer nor for the operating system. */
export async function settle(): Promise<void> {
  for (let turn = 0; turn < 3; turn++) await new Promise(setImmediate);
}
