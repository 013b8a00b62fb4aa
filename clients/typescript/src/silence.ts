// Remembers the nodes that neither answer nor refuse, as when their machine is off. Durations are in milliseconds.
import { warn } from "./arguments.js";
import type { Endpoint } from "./endpoint.js";

/** For how long surveys skip a silent node. It is short, because a node that was down may return with a recovery. */
const memory = 10_000;

export class Silence {
  readonly #noticed = new Map<Endpoint, number>();
  /** The nodes that a warning has named since their last answer. */
  readonly #warned = new Set<Endpoint>();

  note(node: Endpoint): void {
    this.#noticed.set(node, Date.now());
  }

  end(node: Endpoint): void {
    this.#noticed.delete(node);
    this.#warned.delete(node);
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
