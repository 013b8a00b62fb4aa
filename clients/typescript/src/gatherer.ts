// Gathers concurrent calls into groups, each of which shares one request. It knows nothing about payments.
import { afterPromises } from "./runtime.js";
import { unlessAborted, until } from "./time.js";

/** How long a group waits for the requests before it, in milliseconds. */
const longestWait = 10;

export interface Member {
  /** How much of a request it takes, in the unit of `mostSize`. */
  size: number;
  /** When it stops waiting, in Unix milliseconds. */
  deadline: number;
  signal?: AbortSignal | undefined;
}

/** The request that a group shares. */
export interface Route<Key, Call, Answer> {
  mostCalls: number;
  mostSize: number;
  /** Returns an answer for each call, in order. `signal` aborts when all of them have left. */
  send(key: Key, calls: Call[], signal: AbortSignal): Promise<Answer[]>;
}

/** The result of a call's own requests, or its answer. It has no answer if `send` threw or its deadline came first. */
export type Joined<Own, Answer> = { own: Own } | { shared: Answer | undefined };

interface Queue<Key, Call, Answer> {
  key: Key;
  /** The group that has not been sent yet. */
  open?: Group<Call, Answer> | undefined;
  /** How many groups were sent and still have a call. */
  inFlight: number;
}

class Group<Call, Answer> {
  readonly calls = new Set<Call>();
  size = 0;
  timer: ReturnType<typeof setTimeout> | undefined;
  request: AbortController | undefined;
  readonly answers = Promise.withResolvers<Map<Call, Answer> | "alone">();
}

/**
 * Keeps one queue for each key. If nothing of a queue is in flight, a group is sent without a timer, with the calls that
 * arrive together. Otherwise it is sent when a request ends, when it is full, or after 10 ms.
 */
export class Gatherer<Key, Call extends Member, Answer> {
  readonly #route: Route<Key, Call, Answer>;
  readonly #queues = new Map<Key, Queue<Key, Call, Answer>>();

  constructor(route: Route<Key, Call, Answer>) {
    this.#route = route;
  }

  /** How many queues have a call. */
  get queues(): number {
    return this.#queues.size;
  }

  /** Joins the next group. If no other call does, it runs `alone`, which counts as a request in flight. */
  async join<Own>(key: Key, call: Call, alone: () => Promise<Own>): Promise<Joined<Own, Answer>> {
    call.signal?.throwIfAborted();
    const queue = this.#queues.get(key) ?? { key, inFlight: 0 };
    this.#queues.set(key, queue);

    const group = this.#enter(queue, call);
    try {
      const answers = await until(call.deadline, unlessAborted(call.signal, () => group.answers.promise)).catch(() => undefined);
      call.signal?.throwIfAborted();
      return answers === "alone" ? { own: await alone() } : { shared: answers?.get(call) };
    } finally {
      this.#leave(queue, group, call);
    }
  }

  #enter(queue: Queue<Key, Call, Answer>, call: Call): Group<Call, Answer> {
    const { mostCalls, mostSize } = this.#route;
    if (queue.open && queue.open.size + call.size > mostSize) this.#send(queue, queue.open);

    const group = queue.open ?? this.#open(queue);
    group.calls.add(call);
    group.size += call.size;

    if (group.calls.size >= mostCalls || group.size >= mostSize) this.#send(queue, group);
    return group;
  }

  #open(queue: Queue<Key, Call, Answer>): Group<Call, Answer> {
    const group = new Group<Call, Answer>();
    queue.open = group;

    const send = () => this.#send(queue, group);
    if (queue.inFlight === 0) afterPromises(send);
    else group.timer = setTimeout(send, longestWait);
    return group;
  }

  #send(queue: Queue<Key, Call, Answer>, group: Group<Call, Answer>): void {
    if (queue.open !== group) return;

    queue.open = undefined;
    queue.inFlight++;
    clearTimeout(group.timer);
    group.answers.resolve(group.calls.size === 1 ? "alone" : this.#ask(queue.key, group));
  }

  async #ask(key: Key, group: Group<Call, Answer>): Promise<Map<Call, Answer>> {
    const calls = [...group.calls];
    group.request = new AbortController();

    const answers = await this.#route.send(key, calls, group.request.signal);
    return new Map(calls.map((call, i) => [call, answers[i]!]));
  }

  #leave(queue: Queue<Key, Call, Answer>, group: Group<Call, Answer>, call: Call): void {
    group.calls.delete(call);
    group.size -= call.size;
    if (group.calls.size > 0) return;

    clearTimeout(group.timer);
    group.request?.abort();
    if (queue.open === group) queue.open = undefined;
    else queue.inFlight--;

    if (queue.open) this.#send(queue, queue.open);
    if (queue.inFlight === 0) this.#queues.delete(queue.key);
  }
}
