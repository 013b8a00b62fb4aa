// Submits the transactions of many calls in one request, which waits until one of them is final.
import { expect, isCount } from "./answers.js";
import type * as api from "./api.js";
import type { Question } from "./chain.js";
import { delayInOutcome } from "./delay.js";
import type { Endpoint } from "./endpoint.js";
import { Gatherer, type Member } from "./gatherer.js";
import type { Nodes, Request } from "./nodes.js";
import type { SharedRequests } from "./shared-requests.js";
import { encodingOf, mostDigitsOf, type Sendable } from "./signed.js";

const mostTransactions = 500;
const mostBodyBytes = 512 * 1024;
/** What the body has besides its transactions, and what each has besides its digits. */
const envelope = '{"transactions":[]}'.length;
const punctuation = '"",'.length;
/**
 * In milliseconds. Without a wait, a round would go on after the answer of a node that is not synced, and the next node's
 * refusal would hide that this one has accepted a transaction.
 */
const shortestWait = 100;

/** What a shared request can tell a call. */
export type Submitted =
  | { status: "final"; height: number }
  | { status: "pending"; node: Endpoint; delay: string; othersFinal: boolean }
  /** Only a request of its own can tell what has happened, or a read of the name if its ticket `isUsed`. */
  | { status: "undecided"; mayHaveAccepted: boolean; isUsed?: boolean };

/** Without an answer that counts, nothing proves that the transaction was not accepted. */
const unanswered: Submitted = { status: "undecided", mayHaveAccepted: true };

interface Submission extends Member {
  tx: Sendable;
  /** How long it lets a node hold the request, in milliseconds. */
  wait: number;
}

/** One outcome for each transaction. None of them is checked yet. */
interface Outcomes {
  height: number;
  delay: string;
  outcomes: (Partial<api.BatchOutcome> | null)[];
}

export class SharedSubmissions {
  readonly #nodes: Nodes;
  readonly #requests: SharedRequests;
  /** It has a queue for each node, so that a transaction that stays pending does not take new ones to the next node. */
  readonly #gatherer: Gatherer<Endpoint, Submission, Submitted>;

  constructor(nodes: Nodes, requests: SharedRequests) {
    this.#nodes = nodes;
    this.#requests = requests;
    this.#gatherer = new Gatherer({
      mostCalls: mostTransactions,
      mostSize: mostBodyBytes - envelope,
      send: (first: Endpoint, submissions: Submission[], signal: AbortSignal) => this.#send(first, submissions, signal),
    });
  }

  /** Submits a transaction with a ticket, in place of `request`. A call that finds no other runs `alone`. */
  async join<Own>(
    tx: Sendable,
    request: Pick<Request<unknown>, "deadline" | "first" | "signal" | "wait">,
    alone: () => Promise<Own>,
  ): Promise<{ own: Own } | { shared: Submitted }> {
    const { deadline, signal, first = this.#nodes.preferred, wait = 0 } = request;
    if (!(await this.#requests.admits(deadline, signal))) return { own: await alone() };

    const submission = { tx, wait, size: mostDigitsOf(tx) + punctuation, deadline, signal };
    const joined = await this.#gatherer.join(first, submission, alone);
    return "own" in joined ? joined : { shared: joined.shared ?? unanswered };
  }

  async #send(first: Endpoint, submissions: Submission[], signal: AbortSignal): Promise<Submitted[]> {
    const now = Date.now();
    const waits = submissions.map((call) => Math.min(call.wait, (call.deadline - now) / 2));
    const wait = Math.max(Math.min(...waits), shortestWait);
    const request = { ...outcomesQuestion(submissions), first, wait, signal };

    const { reply, mayHaveAccepted } = await this.#requests.ask(submissions, request);
    const undecided = { status: "undecided", mayHaveAccepted } as const;
    if (!reply) return submissions.map(() => undecided);

    const { node, synced, answer } = reply;
    const outcomes = answer.outcomes.map((outcome, i) => (outcome?.id === submissions[i]!.tx.id ? outcome : null));
    const lastFinal = Math.max(...outcomes.map(finalHeight));
    const othersFinal = lastFinal > 0;
    this.#nodes.chain.saw(lastFinal);
    if (othersFinal && synced) this.#nodes.prefer(node);

    return outcomes.map((outcome): Submitted => {
      const height = finalHeight(outcome);
      // A node that is not synced may have missed a loss. The call's own request asks the others first.
      if (height > 0) return synced ? { status: "final", height } : unanswered;
      if (outcome?.status === "pending") return { status: "pending", node, delay: answer.delay, othersFinal };
      return outcome?.status === "refused" ? { ...undecided, isUsed: outcome.code === "bad_nonce" } : unanswered;
    });
  }
}

function outcomesQuestion(submissions: Submission[]): Question<Outcomes> {
  return {
    path: "/transactions",
    body: JSON.stringify({ transactions: submissions.map(({ tx }) => encodingOf(tx)) }),
    heightOf: ({ height }) => height,
    read(json) {
      const answer = json as api.BatchOutcomes;
      const { height, outcomes } = answer;
      expect(isCount(height), "height");
      expect(Array.isArray(outcomes) && outcomes.length === submissions.length, "number of outcomes");
      return { height, delay: delayInOutcome(answer), outcomes };
    },
  };
}

/** The block of a final transaction, or 0. */
function finalHeight(outcome: Partial<api.BatchOutcome> | null): number {
  return outcome?.status === "final" && isCount(outcome.height) ? outcome.height : 0;
}
