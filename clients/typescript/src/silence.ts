// Remembers the nodes that neither answer nor refuse, as when their machine is off. Durations are in milliseconds.
import { warn } from "./arguments.js";
import type { Endpoint } from "./endpoint.js";

/** For how long surveys skip a silent node. It is short, because a node that was down may return with a recovery. */
const memory = 10_000;

export class Silence {
  readonly #noticed = new Map<Endpoint, number>();
  /** The nodes that a warning has named since their last answer. */
  readonly #warned = new Set<Endpoint>();
  /** The nodes to which a request of `probe` is open. */
  readonly #probed = new Set<Endpoint>();

  note(node: Endpoint): void {
    this.#noticed.set(node, Date.now());
  }

  end(node: Endpoint): void {
    this.#noticed.delete(node);
    this.#warned.delete(node);
  }

  lasts(node: Endpoint): boolean {
    return this.#noticed.has(node);
  }

  /** Finds out in the background whether the silent nodes have returned, with one request at a time for each. */
  probe(ask: (node: Endpoint) => Promise<unknown>): void {
    for (const node of this.#noticed.keys()) {
      if (this.#probed.has(node)) continue;
      this.#probed.add(node);
      const release = () => this.#probed.delete(node);
      ask(node).then(release, release);
    }
  }

  isRecent(node: Endpoint): boolean {
    return Math.abs(Date.now() - (this.#noticed.get(node) ?? -Infinity)) < memory; // the clock may have been set back
  }

  /** Names each silent node once. */
  warn(): void {
    for (const node of this.#noticed.keys()) {
      if (!this.isRecent(node) || this.#warned.has(node)) continue;
      this.#warned.add(node);
      warn(`${node.url} has not answered in time; continuing without it`);
    }
  }
}
