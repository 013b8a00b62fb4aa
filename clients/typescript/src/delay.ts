// Why a transaction is still pending, for the error of a call that ends before its outcome is known.
import { isCount } from "./answers.js";
import type * as api from "./api.js";
import { hasCode, PosnetError } from "./errors.js";
import type { Nodes } from "./nodes.js";

/** How many characters of a node's text an error repeats. */
const longestText = 500;
/** How many missing nonces an error lists. */
const namedNonces = 5;

/** The last reason that a node has given for a pending transaction of one call. */
export class Delay {
  #reason = "";

  /** Records an answer. A pending one without a reason keeps the last, because not every node knows it. */
  note(outcome: { status: string; delay?: string }): void {
    if (outcome.status !== "pending") this.#reason = "";
    else if (outcome.delay) this.#reason = outcome.delay;
  }

  /** Asks for the reason while the call waits for a transaction that it cannot send. A failure is ignored. */
  async ask(nodes: Nodes, deadline: number, signal?: AbortSignal): Promise<void> {
    for await (const reply of nodes.round({ path: "/status", read: delayInStatus, deadline, signal }, 0)) {
      if (reply.kind !== "answer") continue;
      this.note({ status: "pending", delay: reply.answer });
      return;
    }
  }

  /** Adds the reason to the error of an unknown outcome. Anything else is returned unchanged. */
  explain(error: unknown): unknown {
    if (!this.#reason || !hasCode(error, "not_known")) return error;

    const message = `${error.message}; a node last reported: ${this.#reason}`;
    return new PosnetError(error.code, message, { cause: error.cause });
  }
}

/** The reason in a pending outcome, or "". A malformed one is ignored: it must not invalidate the answer. */
export function delayInOutcome({ delay, missingNonces }: Pick<api.Outcome, "delay" | "missingNonces">): string {
  const missing = Array.isArray(missingNonces) ? missingNonces.filter(isCount) : [];
  return [printable(delay), waitsFor(missing)].filter(Boolean).join("; ");
}

/** The reason that a node with this status would give in an outcome, or "". */
function delayInStatus(json: unknown): string {
  const { warnings, recovery, catchingUp, privacy, onlineStake, trailingStake = "0", totalStake } = json as api.Status;
  const diskFull = warnings?.find(({ reason }) => reason === "DiskFull");
  if (diskFull) return printable(`it waits at a node whose disk is full: ${diskFull.message}`);

  const stuck = warnings?.find(({ reason }) => reason === "LoopStuck");
  if (stuck) return printable(`it waits at a node that hangs: ${stuck.message}`);

  const recovering = warnings?.find(({ reason }) => reason === "Recovering");
  if (recovering) return printable(`it waits for a recovery of the chain: ${recovering.message}`);

  const halted = warnings?.find(({ reason }) => reason === "ChainHalted");
  if (halted) return printable(`it waits for the chain, which has halted: ${halted.message}`);

  const left = recovery?.emptyBlocksLeft;
  if (left && !catchingUp) return printable(`it waits for the end of a recovery: ${left} empty blocks are left`);

  // A node also hears the validators that are too far behind to vote.
  const lacksQuorum = privacy && 3n * (BigInt(onlineStake) + BigInt(trailingStake)) <= 2n * BigInt(totalStake);
  return lacksQuorum ? "it waits at a private node, which passes it on only when it hears a quorum of validators" : "";
}

function waitsFor(missing: number[]): string {
  if (missing.length === 0) return "";

  const more = missing.length > namedNonces ? ` and ${missing.length - namedNonces} more` : "";
  const nonces = missing.slice(0, namedNonces).join(", ") + more;
  return `it waits for transactions of the same account that are missing, with nonce ${nonces}: send them first`;
}

/** One short line that cannot control a terminal. */
function printable(text: unknown): string {
  if (typeof text !== "string") return "";
  return text.slice(0, longestText).replace(/[\p{C}\p{Zl}\p{Zp}]/gu, (c) => `\\u{${c.codePointAt(0)!.toString(16)}}`);
}
