// Follows a payment that an outbox holds with an ordinary nonce, as releases up to 0.10.0 stored them. The chain does not know its
// name, so the name may take its ticket only when that transaction can never become final. It is never signed again.
import { accountQuestion } from "./answers.js";
import { conflict } from "./conflict.js";
import type { Delay } from "./delay.js";
import { Delivery } from "./delivery.js";
import { hasCode, InvoicePaidError, PosnetError, reason, unknownOutcome } from "./errors.js";
import { hasExpired } from "./in-flight.js";
import type { NameState } from "./name-state.js";
import { pays } from "./name-verdict.js";
import { pauseAfter } from "./nodes.js";
import type { Order } from "./order.js";
import type { Entry } from "./outbox.js";
import { type Paid, receipt } from "./outcome.js";
import type { Connection } from "./payment.js";
import type { Signed } from "./signed.js";
import { equalContents } from "./transaction.js";

/** A stored transaction, and the call that has found it. */
interface Found {
  connection: Connection;
  entry: Entry;
  stored: Signed;
  deadline: number;
  delay: Delay;
}

/** Returns the payment if the stored transaction has made it, and undefined if the order may go on with its ticket. */
export async function settleNonce(found: Found, { name, want, cancels }: Order, { account, own }: NameState): Promise<Paid | undefined> {
  const { connection, stored, deadline } = found;
  const { from, nonce, validUntil } = stored.body;
  const hasEnded = from === account.address && (account.nonce >= nonce || (validUntil > 0n && hasExpired(account, validUntil)));

  if (cancels) {
    if (!hasEnded) throw noTicket(name, stored); // to follow it would send it

    const paid = await followNonce(found, name).catch((error: unknown) => {
      if (!hasCode(error, "cancelled")) throw error;
    });
    if (paid) throw new PosnetError("already_paid", `it is too late to cancel: "${name}" is paid, by transaction ${paid.id}`);
    return undefined;
  }

  // The outbox keeps a failed transaction for ever, so an earlier call may have gone on to the ticket.
  if (own.usedBy && pays(own.usedBy, want)) return undefined;
  if (from !== want.from || !equalContents(stored.body, want)) {
    const ask = connection.nodes.asker(deadline, connection.signal);
    throw await conflict(ask, name, stored.body, want, `the outbox holds transaction ${stored.id}`);
  }
  if (own.usedBy?.tag && !hasEnded) throw unknownOutcome(name, `it is cancelled, but that does not stop the stored ${stored.id}`);
  return followNonce(found, name);
}

export function noTicket(name: string, { id }: Signed): PosnetError {
  const advice = `repeat \`pay\` until it ends, or use 'posnet tx cancel ${id}'`;
  return new PosnetError("no_ticket", `the outbox holds "${name}" without a ticket: ${advice}`);
}

/** Sends the stored bytes until an answer decides. It returns undefined if they have failed. */
async function followNonce({ connection, entry, stored, deadline, delay }: Found, name: string): Promise<Paid | undefined> {
  const { nodes, signal } = connection;
  const before = { height: nodes.chain.height, lossMark: nodes.chain.lossMark };
  const hasOtherName = (id: string): Promise<boolean> => entry.hasOtherName(id);
  const delivery = new Delivery(stored, { nodes, deadline, signal, delay, hasOtherName, mayBeAccepted: true });

  for (let round = 0; ; round++) {
    const seen = nodes.chain.lossMark;
    const answer = await delivery.run();
    // A paid invoice ends it as its expiry does, with its nonce unused.
    const result = "error" in answer && answer.error instanceof InvoicePaidError ? ({ state: "failed", expired: true } as const) : answer;

    // A loss can revive a failed transaction, and its ticket would then pay again. So an earlier survey does not suffice.
    if (result.state === "failed") await nodes.survey(deadline, signal);
    if (result.state !== "undecided" && (await nodes.outdates(seen, deadline, signal))) continue;

    if (result.state === "paid") {
      const wasFinal = result.paid.height <= before.height && nodes.chain.lossMark === before.lossMark;
      return receipt(result.paid, !delivery.mayHaveSubmitted || wasFinal);
    }
    if (result.state === "cancelled") throw new PosnetError("cancelled", `"${name}" was cancelled by transaction ${result.by}`);
    if (result.state === "ambiguous") throw ambiguous(name, result.by);
    if (result.state !== "failed") throw undecided(name, "error" in result ? result.error : result.state);
    if (!result.expired) return undefined;

    // If its nonce was used after it expired, perhaps by an equal payment, the outcome has to be asked for again.
    const account = await nodes.asker(deadline, signal)(accountQuestion(stored.body.from)).catch((error: unknown) => {
      throw undecided(name, error);
    });
    if (account.nonce < stored.body.nonce && nodes.chain.lossMark === seen) return undefined;
    if (round > 0 && !(await pauseAfter(round, deadline, [], signal))) throw undecided(name, "the nodes disagree about its nonce");
  }
}

function undecided(name: string, cause: unknown): PosnetError {
  const isRefused = cause instanceof PosnetError && !hasCode(cause, "unreachable", "pruned");
  const rule = isRefused ? "; its stored transaction is not signed again until it expires" : "";
  return unknownOutcome(name, reason(cause) + rule, cause);
}

function ambiguous(name: string, by: string): PosnetError {
  const fact = `the equal payment ${by} used its nonce, and may have been sent in its place`;
  return new PosnetError("not_known", `it is not known whether "${name}" is paid: ${fact}; find out what that transaction was sent for`);
}
