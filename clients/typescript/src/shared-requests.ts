// Sends the requests that several calls share. They only shorten the common case, so none is ever repeated: after a
// failure, each call makes its own. Durations are in milliseconds.
import type { Reply } from "./chain.js";
import type { Failure } from "./endpoint.js";
import { hasCode } from "./errors.js";
import type { Member } from "./gatherer.js";
import type { Nodes, Request } from "./nodes.js";

/** For how long nothing is shared after a node or a proxy has lacked a route. */
const pause = 60_000;
/** A call with less time left does not share, so that it does not shorten the wait of the others. */
const leastTime = 250;
/** The statuses that say that a route is missing, or takes no request of this size. */
const lackingStatuses = [404, 405, 413, 414, 431, 501];

export interface SharedResult<T> {
  /** The first answer that counts. */
  reply: (Reply<T> & { kind: "answer" }) | undefined;
  /** Whether a node that gave no such answer may have accepted the transactions in the request. */
  mayHaveAccepted: boolean;
}

export class SharedRequests {
  readonly #nodes: Nodes;
  #pausedUntil = 0;

  constructor(nodes: Nodes) {
    this.#nodes = nodes;
  }

  /** Whether a call with this deadline should look for others. */
  admits(deadline: number): boolean {
    return !this.#isPaused && deadline - Date.now() >= leastTime;
  }

  /** Asks each node at most once, for as long as any of the calls has time. */
  async ask<T>(calls: Member[], request: Omit<Request<T>, "deadline" | "observe">): Promise<SharedResult<T>> {
    let mayHaveAccepted = false;
    if (this.#isPaused) return { reply: undefined, mayHaveAccepted };

    const observe = (reply: Reply<T>): void => {
      if (reply.kind === "answer") return;
      if (lacksRoute(reply)) this.#pausedUntil = Date.now() + pause;
      if (reply.mayHaveAccepted && !isOfReleasedNode(reply)) mayHaveAccepted = true;
    };

    const deadline = Math.max(...calls.map((call) => call.deadline));
    for await (const reply of this.#nodes.round({ ...request, deadline, observe }, 0)) {
      if (reply.kind === "answer") return { reply, mayHaveAccepted };
    }
    return { reply: undefined, mayHaveAccepted };
  }

  get #isPaused(): boolean {
    return Date.now() < this.#pausedUntil;
  }
}

/** Whether a node itself has said that it has no such route. A proxy's page does not prove that nothing was accepted. */
function isOfReleasedNode({ kind, error }: Failure): boolean {
  return kind === "refusal" && hasCode(error, "not_found", "method_not_allowed");
}

function lacksRoute({ status = 0, stray, mayHaveAccepted, error }: Failure): boolean {
  const isProxyPage = stray === true && mayHaveAccepted; // a refused certificate or password says nothing about a route
  return isProxyPage || lackingStatuses.includes(status) || hasCode(error, "bad_parameter");
}
