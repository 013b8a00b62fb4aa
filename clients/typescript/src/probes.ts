// The open requests for a status. They outlast the call that starts them, but must not keep a process alive that has
// aborted its calls.
import type { Endpoint } from "./endpoint.js";
import { isWorkerd } from "./runtime.js";
import type { Survey } from "./survey.js";
import { unlessAborted } from "./time.js";

export class Probes {
  /** The nodes whose last request an abort has ended. One that was only late may have been about to show a loss. */
  readonly interrupted = new Set<Endpoint>();
  readonly #surveys: Survey[];
  readonly #open = new Map<AbortController, Endpoint>();
  #waiters = 0;

  constructor(surveys: Survey[]) {
    this.#surveys = surveys;
  }

  async run(node: Endpoint, ask: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const request = new AbortController();
    if (!isWorkerd()) this.#open.set(request, node); // a Worker must not abort the I/O of another request
    try {
      await ask(request.signal);
    } finally {
      this.#open.delete(request);
      if (!request.signal.aborted) this.interrupted.delete(node);
    }
  }

  /** Waits for a check whose requests the abort of another call must not end. */
  async waitFor(check: () => Promise<unknown>, signal: AbortSignal | undefined): Promise<void> {
    this.#waiters++;
    try {
      await unlessAborted(signal, check);
    } finally {
      this.#waiters--;
      this.endIfAborted(signal);
    }
  }

  /** Ends the open requests after an aborted call, unless another call waits for their answers. */
  endIfAborted(signal: AbortSignal | undefined): void {
    const isAwaited = this.#waiters > 0 || this.#surveys.some((survey) => survey.isAwaited);
    if (!signal?.aborted || this.#open.size === 0 || isAwaited) return;

    for (const survey of this.#surveys) survey.discard();
    for (const [request, node] of this.#open) {
      this.interrupted.add(node);
      request.abort();
    }
  }
}
