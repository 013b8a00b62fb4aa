// Follows a payment that an outbox holds with an ordinary nonce, as releases up to 0.10.0 stored them. The chain does not know its
// name, so the name may take its ticket only when that transaction can never become final. It is never signed again.
import { accountQuestion } from "./answers.js";
import { conflict } from "./conflict.js";
import type { Delay } from "./delay.js";
import { Delivery } from "./delivery.js";
import { hasCode, PosnetError, reason, unknownOutcome } from "./errors.js";
import { pauseAfter } from "./nodes.js";
import type { Order } from "./order.js";
import type { Entry } from "./outbox.js";
import { type Paid, receipt } from "./outcome.js";
import type { Connection } from "./payment.js";
import type { Signed } from "./signed.js";
import { equalContents } from "./transaction.js";

/** Sends the stored bytes until an answer decides. It returns undefined if they have failed, so that the ticket must continue. */
export async function followNonce(
  { nodes, signal }: Connection,
  { name, want }: Order,
  entry: Entry,
  stored: Signed,
  deadline: number,
  delay: Delay,
): Promise<Paid | undefined> {
  const ask = nodes.asker(deadline, signal);
  if (stored.body.from !== want.from || !equalContents(stored.body, want)) {
    throw await conflict(ask, name, stored.body, want, `the outbox holds transaction ${stored.id}`);
  }

  const before = { height: nodes.chain.height, lossMark: nodes.chain.lossMark };
  const hasOtherName = (id: string): Promise<boolean> => entry.hasOtherName(id);
  const delivery = new Delivery(stored, { nodes, deadline, signal, delay, hasOtherName, mayBeAccepted: true });

  for (let round = 0; ; round++) {
    const seen = nodes.chain.lossMark;
    const result = await delivery.run();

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
    const account = await ask(accountQuestion(want.from)).catch((error: unknown) => {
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
