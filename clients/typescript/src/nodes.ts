// Fail-over: which node is asked next, for how long, and when the client gives up. Durations are in milliseconds.
import { warn } from "./arguments.js";
import { Chain, type Question, type Reply } from "./chain.js";
import type { Config } from "./config.js";
import { Endpoint, type Failure } from "./endpoint.js";
import { hasCode, LossError, PosnetError } from "./errors.js";
import { Probes } from "./probes.js";
import { isWorkerd } from "./runtime.js";
import { Silence } from "./silence.js";
import { Survey } from "./survey.js";
import { sleep, until } from "./time.js";

/**
 * How long a node may take beyond the requested wait, in the first round and at most. `spare` is how long a survey
 * waits for the other nodes after the first answer. Only tests change them.
 */
export const grace = { first: 3_000, longest: 15_000, spare: 350 };
/** How long a node may take even if the caller's time is over. */
const shortestLimit = 250;
const firstPause = 100;
const longestPause = 2_000;
/** After how many rounds a state no longer counts as an accident of a load balancer. */
const lastingRounds = 4;
/** A node may answer these although it would refuse the token. */
const publicPaths = ["/genesis", "/status"];
const statusRequest = { path: "/status", read: () => undefined, anyHeight: true, deadline: Infinity };

export interface Request<T> extends Question<T> {
  /** Until when nodes are tried, in Unix milliseconds. Each is tried at least once. */
  deadline: number;
  /** How long a node may hold the request until it has news. */
  wait?: number;
  /** The node to ask first. The default is the one that answered last. */
  first?: Endpoint | undefined;
  /** Whether the request has a cursor of entries, which keeps a node that is behind from skipping anything. */
  resumes?: boolean;
  /** Whether a node may answer although it is behind the highest height seen. */
  anyHeight?: boolean;
  /** Whether an answer shows an earlier transaction as final. `ask` then asks again if a loss outdates it. */
  showsEarlier?(answer: T): boolean;
  /** Whether stray failures end the request as answers of another chain do, without waiting for the deadline. */
  impatient?: boolean;
  signal?: AbortSignal | undefined;
  /** Receives every reply, in the order of the requests. */
  observe?(reply: Reply<T>): void;
  /** Returns an error if an answer is valid but not sufficient. `ask` then treats it as that node's refusal. */
  refuse?(answer: T): PosnetError | undefined;
}

/** Several nodes of one chain. */
export class Nodes {
  readonly chain: Chain;
  readonly #all: Endpoint[];
  readonly #onOutage: Config["onOutage"];
  readonly #silence = new Silence();
  /** The nodes whose last answer to a follower said that they are not synced. */
  readonly #unsynced = new Set<Endpoint>();
  #preferred: Endpoint;
  /** Whether a node has accepted the credentials. */
  #wasAdmitted = false;
  /** Comes before the result of an earlier transaction is reported. */
  readonly #survey = new Survey(() => this.#askAll());
  /** Comes before a payment. Its answers may be older than a loss of that payment. */
  readonly #paymentSurvey = new Survey(() => this.#askAll());
  /** The nodes whose status could not be read in a survey, and that have not answered since. */
  readonly #unsurveyed = new Set<Endpoint>();
  /** Asks those again, each time that the result of an earlier transaction is reported. */
  readonly #recheck = new Survey(() => this.#askUnsurveyed());
  /** That of followers, whose answers must not stand in for those that a payment needs. */
  readonly #idleSurvey = new Survey(() => this.#askAll());
  readonly probes = new Probes([this.#survey, this.#paymentSurvey, this.#recheck, this.#idleSurvey]);

  constructor({ urls, token, authorities, genesisHash, onOutage, fetch }: Config) {
    this.chain = new Chain(genesisHash);
    this.#all = urls.map((url) => new Endpoint(url, token, authorities, fetch));
    this.#onOutage = onOutage;
    this.#preferred = this.#all[0]!;
  }

  /** The node that requests go to first, unless they name another. */
  get preferred(): Endpoint {
    return this.#preferred;
  }

  /** Where a wait continues: at the next node that is not silent, or else at the same one. */
  after(node: Endpoint): Endpoint {
    this.#probeSilent();
    return this.#beginningAt(node).find((next) => next !== node && !this.#silence.lasts(next)) ?? node;
  }

  #probeSilent(): void {
    this.#silence.probe((silent) => this.#probe(silent));
  }

  #probe(node: Endpoint): Promise<void> {
    return this.probes.run(node, (signal) => this.#askStatus(node, signal));
  }

  /** Rejects unless a node answers. */
  async #askStatus(node: Endpoint, signal: AbortSignal): Promise<void> {
    const reply = await this.#askOne(node, { ...statusRequest, signal }, 0);
    if (reply.kind === "outage" && reply.lossMark === undefined) throw reply.error; // no node has sent it
  }

  #isSilent(node: Endpoint): Promise<boolean> {
    return this.#silence.check(node, this.#all, 2 * grace.spare, (each) => this.#probe(each));
  }

  /** Whether any of several nodes may answer. Until the chain is named, the first one names it. */
  get #hasChoice(): boolean {
    return this.#all.length > 1 && this.chain.genesisHash !== "";
  }

  /** The nodes of a round. Silent ones come last. */
  #inOrder(first: Endpoint): Endpoint[] {
    const rank = (node: Endpoint) => Number(this.#hasChoice && this.#silence.lasts(node));
    return this.#beginningAt(first).sort((a, b) => rank(a) - rank(b));
  }

  #beginningAt(node: Endpoint): Endpoint[] {
    const start = this.#all.indexOf(node);
    return [...this.#all.slice(start), ...this.#all.slice(0, start)];
  }

  /** Sends later requests to this node first. */
  prefer(node: Endpoint): void {
    this.#preferred = node;
  }

  /** Waits while all nodes have asked the client to slow down, at most until the deadline. */
  async awaitBackoff(deadline: number, signal?: AbortSignal): Promise<void> {
    for (;;) {
      const left = Math.min(deadline - Date.now(), ...this.#all.map(({ throttle }) => throttle.backoffLeft));
      if (left <= 0) return;
      await sleep(left, signal);
    }
  }

  /** Asks every node, so that none counts afterwards that has missed a loss. It skips nodes that fail or are late. */
  survey(deadline: number, signal?: AbortSignal): Promise<void> {
    return this.#survey.wait((deadline - Date.now()) / 2, signal, 0).finally(() => this.probes.endIfAborted(signal));
  }

  /** Keeps a payment or a cancellation from going to a branch that a recovery has abandoned. */
  findStaleNodes(deadline: number, signal?: AbortSignal): Promise<void> {
    const maxWait = (deadline - Date.now()) / 4;
    return this.#paymentSurvey.wait(maxWait, signal).finally(() => this.probes.endIfAborted(signal));
  }

  /**
   * Whether a node is stuck at a height, after a wait that has brought no block. It may report that it is synced, as a
   * validator that has missed a recovery does. Only the other nodes can tell that from a quiet chain.
   */
  async isStuckAt(height: number, signal?: AbortSignal): Promise<boolean> {
    await this.#idleSurvey.wait(grace.first, signal).finally(() => this.probes.endIfAborted(signal));
    return height < this.chain.height;
  }

  /**
   * Whether a request must be repeated that began at the loss mark `seen`. A node that has missed a loss may report that
   * it is synced, as a returned validator of the old chain does, so only a recent survey can reveal it.
   */
  async outdates(seen: string, deadline: number, signal?: AbortSignal): Promise<boolean> {
    const maxWait = () => Math.max((deadline - Date.now()) / 2, shortestLimit);
    try {
      await this.#survey.wait(maxWait(), signal);
      if (this.#unsurveyed.size > 0) await this.#recheck.wait(maxWait(), signal, this.#recheck.isRunning ? Infinity : 0);
    } finally {
      this.probes.endIfAborted(signal);
    }
    return this.chain.lossMark !== seen;
  }

  async #askAll(): Promise<void> {
    if (this.#all.length === 1) return;

    const pending = new Set(this.#all.filter((node) => !this.#silence.isRecent(node)));
    const answers = [...pending].map((node) => this.#surveyOne(node).finally(() => pending.delete(node)));
    const doubtful = [...this.probes.interrupted].filter((node) => !this.#silence.isCertain(node));
    const checks = doubtful.map((node) => this.#isSilent(node));

    // The time begins with the first answer, so that a slow link does not make all nodes late.
    await Promise.any(answers).catch(() => {});
    await until(Date.now() + grace.spare, Promise.allSettled(answers)).catch(() => {});

    for (const node of pending) this.#silence.note(node);
    await Promise.all(checks);
    this.#silence.warn();
  }

  /** Repeats a request that fails at once: one error of a proxy must not hide the only node that knows of a loss. */
  async #surveyOne(node: Endpoint): Promise<void> {
    const limit = Date.now() + grace.spare;
    try {
      await this.#probe(node);
    } catch (error) {
      this.#unsurveyed.add(node);
      const { backoffLeft } = node.throttle;
      if (this.probes.interrupted.has(node) || Date.now() + backoffLeft >= limit) throw error;

      if (backoffLeft > 0) await sleep(backoffLeft);
      await this.#probe(node);
    }
  }

  async #askUnsurveyed(): Promise<void> {
    const mayAsk = (node: Endpoint) => !this.#silence.isRecent(node) && node.throttle.backoffLeft <= 0;
    const pending = new Set([...this.#unsurveyed].filter(mayAsk));
    const answers = [...pending].map((node) => this.#probe(node).finally(() => pending.delete(node)));

    await until(Date.now() + grace.spare, Promise.allSettled(answers)).catch(() => {});
    for (const node of pending) this.#silence.note(node);
  }

  /** Returns the first answer that counts. Throws a PosnetError after a conclusive refusal, or at the deadline. */
  async ask<T>(request: Request<T>): Promise<Reply<T> & { kind: "answer" }> {
    const seen = this.chain.lossMark;
    const search = () => this.#search(request).finally(() => this.probes.endIfAborted(request.signal));
    const reply = await search();
    if (!request.showsEarlier?.(reply.answer)) return reply;

    const isOutdated = await this.outdates(seen, request.deadline, request.signal);
    return isOutdated ? search() : reply;
  }

  /** Repeats rounds until a node answers. */
  async #search<T>(request: Request<T>): Promise<Reply<T> & { kind: "answer" }> {
    let misdirectedRounds = 0;
    for (let round = 0; ; round++) {
      const failures: Failure[] = [];
      for await (const reply of this.round(request, round)) {
        if (reply.kind !== "answer") {
          failures.push(reply);
          continue;
        }
        const error = request.refuse?.(reply.answer);
        if (!error) return reply;
        failures.push({ kind: "refusal", error, mayHaveAccepted: false });
      }

      const refusal = conclusiveRefusal(failures);
      if (refusal) throw refusal;

      const misdirected = failures.every(({ kind, stray }) => kind === "foreign" || (stray && request.impatient));
      misdirectedRounds = misdirected ? misdirectedRounds + 1 : 0;
      if (misdirectedRounds > lastingRounds) throw unreachable(failures);

      const hasTime = await pauseAfter(round, request.deadline, failures, request.signal);
      if (!hasTime) throw unreachable(failures);
    }
  }

  /** Returns a function that asks questions with one deadline. */
  asker(deadline: number, signal?: AbortSignal): <T>(request: Omit<Request<T>, "deadline">) => Promise<T> {
    return async (request) => (await this.ask({ ...request, deadline, signal })).answer;
  }

  /** Asks each node once, until the caller stops. Replies of nodes that are not synced come last. */
  async *round<T>(request: Request<T>, round: number): AsyncGenerator<Reply<T>, void, void> {
    const unsynced: Reply<T>[] = [];
    let isRefused = false;

    if (this.probes.interrupted.size > 0 && !request.signal?.aborted) this.#probeSilent();

    for (const node of this.#inOrder(request.first ?? this.#preferred)) {
      // Once a node has replied, a silent one would only add a wait, and the doubt whether it has accepted a transaction.
      const wouldAddDoubt = isRefused && request.body !== undefined;
      if (wouldAddDoubt && !this.#silence.isCertain(node)) {
        await this.probes.waitFor(() => this.#isSilent(node), request.signal);
      }
      if ((isRefused || unsynced.length > 0) && this.#silence.isCertain(node, unsynced.length > 0)) {
        this.#probeSilent();
        yield notSent(node, new Error(`${node.url} has not answered in time`));
        continue;
      }

      const reply = this.#excuseDenial(await this.#askThrottled(node, request, round));
      request.signal?.throwIfAborted();
      request.observe?.(reply);
      if (reply.kind === "outage") this.#report(reply.error);

      const answered = reply.kind === "answer";
      isRefused ||= answered
        ? request.refuse?.(reply.answer) !== undefined
        : reply.kind === "refusal" || hasCode(reply.error, "pool_full");
      if (answered && request.wait && request.body === undefined) this.#watchFollowed(node, reply.synced);
      if (answered && !publicPaths.includes(request.path)) this.#wasAdmitted = true;
      if (answered && reply.synced && !request.wait) this.prefer(node);

      const endsWait = answered && request.wait && !request.settles?.(reply.answer);
      if (reply.synced || endsWait) yield reply;
      else unsynced.push(reply);
    }

    // A later node may have shown a loss.
    for (const reply of unsynced) yield this.chain.unlessStale(reply);
  }

  /** Names the nodes that a follower avoids. A silent one is probed, so that its return is known before it is needed. */
  #watchFollowed(node: Endpoint, synced: boolean): void {
    if (!this.#hasChoice) return;

    if (!synced && !this.#unsynced.has(node)) warn(`${node.url} is behind or hears no quorum; preferring the other nodes`);
    if (synced) this.#unsynced.delete(node);
    else this.#unsynced.add(node);
    this.#silence.warn();
    this.#probeSilent();
  }

  /** Once the credentials have worked, a 401 is an outage if a proxy sent it, or if a new token may arrive. */
  #excuseDenial<T>(reply: Reply<T>): Reply<T> {
    if (reply.kind !== "refusal" || !hasCode(reply.error, "unauthorized")) return reply;

    const mayPass = reply.stray === true || reply.node.tokenMayChange;
    return this.#wasAdmitted && mayPass ? { ...reply, kind: "outage" } : reply;
  }

  /** Calls the listener in a task of its own, so that its exception cannot become the result of a payment. */
  #report(error: Error): void {
    const listener = this.#onOutage;
    if (listener) queueMicrotask(() => listener(error));
  }

  /** Asks a node unless it needs a pause. The time until it has a free slot does not shorten that for its answer. */
  async #askThrottled<T>(node: Endpoint, request: Request<T>, round: number): Promise<Reply<T>> {
    await this.awaitBackoff(request.deadline, request.signal);

    const { throttle } = node;
    const waitingSlots = request.body === undefined ? undefined : throttle.waiting;
    const usualSlots = request.wait ? waitingSlots : throttle.prompt;
    const slots = isWorkerd() ? undefined : usualSlots; // a dropped call would keep its slot for ever
    if (slots && !(await slots.acquire(this.#times(request, round).limit, request.signal))) {
      return heldBack(node, new Error(`${node.url} has not answered this client's earlier requests`));
    }

    try {
      const { backoffReason } = throttle;
      const mayLeave = this.#hasChoice && round === 0; // later rounds are patient, since no other node has helped
      return backoffReason ? heldBack(node, backoffReason) : await this.#askOne(node, request, round, mayLeave);
    } finally {
      slots?.release();
    }
  }

  /** How long a node may hold a request, and how long it may take in all. */
  #times<T>(request: Request<T>, round: number): { wait: number; limit: number } {
    const left = request.deadline - Date.now();
    const share = Math.max(this.#all.length > 1 ? left / 2 : left, shortestLimit);
    const wait = Math.floor(Math.min(request.wait ?? 0, share / 2));
    const limit = Math.ceil(Math.min(wait + Math.min(grace.first * 2 ** round, grace.longest), share));
    return { wait, limit };
  }

  /** With `mayLeave`, the request ends early if its answer is overdue and the node is silent. */
  async #askOne<T>(node: Endpoint, request: Request<T>, round: number, mayLeave = false): Promise<Reply<T>> {
    const { wait, limit } = this.#times(request, round);

    // A restored chain stays below `minHeight`. Only a request without it lets the nodes answer `cursor_ahead`.
    const anyHeight = request.anyHeight ?? (request.resumes === true && round >= lastingRounds);

    request.signal?.throwIfAborted();
    const controller = new AbortController();
    const abort = () => controller.abort();
    request.signal?.addEventListener("abort", abort);
    const timer = setTimeout(() => {
      if (limit - wait >= grace.spare) this.#silence.confirm(node); // a caller with hardly any time proves nothing
      controller.abort(new Error(`no answer within ${limit / 1000} s`));
    }, limit);

    const answers = this.#silence.answersOf(node);
    const leaveIfSilent = async () => {
      const isSilent = this.#silence.answersOf(node) === answers && (await this.#isSilent(node));
      if (isSilent) controller.abort(new Error("no answer, while another node answers"));
    };
    const due = request.body === undefined ? wait : 0; // most transactions are final long before their wait ends
    const overdue = mayLeave ? setTimeout(() => void leaveIfSilent(), due + grace.spare) : undefined;

    try {
      const reply = await this.chain.ask(node, request, { wait, anyHeight, signal: controller.signal });
      if (reply.kind !== "outage") this.#silence.end(node);
      if (reply.lossMark !== undefined) this.#unsurveyed.delete(node);
      return reply;
    } finally {
      clearTimeout(timer);
      clearTimeout(overdue);
      request.signal?.removeEventListener("abort", abort);
    }
  }
}

/** The reply for a request that was not sent. */
function notSent(node: Endpoint, error: Error, busy = false): Reply<never> {
  return { node, synced: true, lossMark: undefined, kind: "outage", error, mayHaveAccepted: false, busy };
}

/** The same if the node needs a pause. */
function heldBack(node: Endpoint, error: Error): Reply<never> {
  return notSent(node, error, true);
}

/**
 * Pauses after a round without an answer, at least until a node is ready if all have named a delay. Returns false at
 * once if there is no time for another round.
 */
export async function pauseAfter(
  round: number,
  deadline: number,
  failures: Failure[] = [],
  signal?: AbortSignal,
): Promise<boolean> {
  const left = deadline - Date.now() - 2 * shortestLimit;
  if (left < firstPause) return false;

  const named = failures.length > 0 ? Math.min(...failures.map(({ retryAfter = 0 }) => retryAfter)) : 0;
  const growing = Math.min(firstPause * 2 ** round, longestPause);
  await sleep(Math.min(Math.max(growing, named), left), signal);
  return true;
}

/** The error for a round in which a node could not answer, or all belong to another chain. */
export function unreachable(failures: Failure[]): Error {
  if (failures.every(({ kind }) => kind === "foreign")) return failures[0]!.error;

  const denial = failures.find(({ error }) => hasCode(error, "unauthorized"));
  if (denial) return denial.error;

  const reasons = [...new Set(failures.map(({ error }) => error.message))].join("; ");
  const cause = failures.find(({ kind }) => kind === "outage")?.error;
  return new PosnetError("unreachable", `no node answers (${reasons}): check the addresses and try again`, { cause });
}

/** The refusal that ends a read. One that depends on a node's blocks or release counts only if no other node can help. */
function conclusiveRefusal(failures: Failure[]): Error | undefined {
  const refusals = failures.filter(({ kind }) => kind === "refusal").map(({ error }) => error);

  const loss = refusals.find((error) => error instanceof LossError);
  if (loss) return loss;

  const general = refusals.find((error) => !hasCode(error, "pruned", "cursor_ahead", "not_found"));
  if (general) return general;

  if (failures.some(({ kind }) => kind === "outage")) return undefined;
  const withCode = (code: string) => refusals.find((error) => hasCode(error, code));
  return withCode("pruned") ?? withCode("cursor_ahead") ?? refusals[0];
}
