// Remembers the nodes that neither answer nor refuse, as when their machine is off. Durations are in milliseconds.
import { warn } from "./arguments.js";
import type { Endpoint } from "./endpoint.js";
import { isWorkerd } from "./runtime.js";
import { until } from "./time.js";

/** For how long surveys skip a silent node. It is short, because a node that was down may return with a recovery. */
const memory = 10_000;

export class Silence {
  readonly #noticed = new Map<Endpoint, number>();
  /** The same, for more than being late in a survey. */
  readonly #confirmed = new Map<Endpoint, number>();
  /** The nodes that a warning has named since their last answer. */
  readonly #warned = new Set<Endpoint>();
  /** The nodes to which a request of `probe` is open. */
  readonly #probed = new Set<Endpoint>();
  readonly #answers = new Map<Endpoint, number>();
  /** The running calls of `check`, which concurrent callers share. */
  readonly #checks = new Map<Endpoint, Promise<boolean>>();

  note(node: Endpoint): void {
    this.#noticed.set(node, Date.now());
  }

  confirm(node: Endpoint): void {
    this.note(node);
    this.#confirmed.set(node, Date.now());
  }

  /**
   * Whether a round may do without the node. The answer of a node that is not synced may be of an abandoned branch, so it
   * needs recent evidence.
   */
  isCertain(node: Endpoint, againstUnsynced = false): boolean {
    const at = this.#confirmed.get(node);
    return at !== undefined && (!againstUnsynced || Math.abs(Date.now() - at) < memory);
  }

  end(node: Endpoint): void {
    this.#answers.set(node, this.answersOf(node) + 1);
    this.#noticed.delete(node);
    this.#confirmed.delete(node);
    this.#warned.delete(node);
  }

  lasts(node: Endpoint): boolean {
    return this.#noticed.has(node);
  }

  answersOf(node: Endpoint): number {
    return this.#answers.get(node) ?? 0;
  }

  /**
   * Finds out whether a node leaves a request for its status unanswered for `patience`, while another node answers one.
   * So neither a slow request nor a slow link of the client makes a node silent. `ask` rejects unless a node answers.
   */
  check(node: Endpoint, all: Endpoint[], patience: number, ask: (node: Endpoint) => Promise<void>): Promise<boolean> {
    const run = async (): Promise<boolean> => {
      const answers = this.answersOf(node);
      const own = ask(node).then(() => false, () => false);
      const isLate = await until(Date.now() + patience, own).catch(() => true);
      if (!isLate) return false;

      const others = Promise.any(all.filter((other) => other !== node).map(ask));
      const isSilent = await Promise.race([own, others.then(() => this.answersOf(node) === answers, () => false)]);
      if (isSilent) this.confirm(node);
      this.warn();
      return isSilent;
    };

    if (isWorkerd()) return run();

    const running = this.#checks.get(node) ?? run().finally(() => this.#checks.delete(node));
    this.#checks.set(node, running);
    return running;
  }

  /** Finds out in the background whether the silent nodes have returned, with one request at a time for each. */
  probe(ask: (node: Endpoint) => Promise<unknown>): void {
    for (const node of this.#noticed.keys()) {
      if (this.#probed.has(node) && !isWorkerd()) continue;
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
