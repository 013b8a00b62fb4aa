// One call that pays, sends or cancels under a name. The rules are in "The steps of a payment" in docs/client-rules.md.
// The chain pays a name once, so signing again is always safe. What needs care is the report: a call fails only after a read of
// the name, and is refused only if `InFlight` has no transaction with the name that may still become final.
import type { Ask } from "./agreement.js";
import { type Account, accountQuestion } from "./answers.js";
import { withoutPos } from "./cancellation.js";
import type { Terms } from "./chain.js";
import type { Delay } from "./delay.js";
import { Delivery } from "./delivery.js";
import { hasCode, InvoicePaidError, noNames, PosnetError, reason, unknownOutcome } from "./errors.js";
import { feeRate, isBelowMinimum, lackOfFunds, raisedFee } from "./fees.js";
import { awaitTickets } from "./first-block.js";
import { hasExpired } from "./in-flight.js";
import { invoicePaid, sharesRefusal } from "./invoices.js";
import { isOfName, withoutField } from "./name-field.js";
import { isOpenRun, isTaken, type NameState, readName } from "./name-state.js";
import { cancellationSteps, judgeOrder, type Step } from "./name-verdict.js";
import { faultOfName } from "./names.js";
import { pauseAfter } from "./nodes.js";
import { faultOfRecipient, type Order } from "./order.js";
import { type Paid, receipt } from "./outcome.js";
import { samePayments, weightOf } from "./parts.js";
import type { Connection } from "./payment.js";
import { keyOf, needsApproval, type Sendable, sign, type Signer } from "./signed.js";
import { hasNames, hasTickets } from "./ticket.js";
import { type Body, validUntil } from "./transaction.js";

/** After how many attempts a call pauses between them. */
const quickAttempts = 3;
/** How long the read after a failure may take even if the caller's time is over, in milliseconds. */
const lastRead = 1_000;
/** The account or the key does not suffice, so that repeating a cancellation cannot help. */
const lastingRefusals = ["insufficient_balance", "not_agreed", "wrong_signature"];

/** What a call begins with, besides its order. */
export interface Source {
  /** A call that sends a file has none, and cannot sign again. */
  signer?: Signer;
  /** The transaction of a file or an outbox. It makes the order's payments. */
  held?: Sendable;
  /** Whether an outbox or a file has the name, or may have it. The call then begins with a read, and the name is not new. */
  hasBegun: boolean;
  /** Deals with an outbox that can decide before the name's records. It runs once, unless those show what the name has paid. */
  settleOutbox?(state: NameState): Promise<Paid | undefined>;
  /** Throws if nothing must be sent. It is not called if the name is paid or cancelled already. */
  check?(): Promise<void>;
}

/** The state of the call's own transaction. Whether a node may have accepted it is in `InFlight`, which outlasts the call. */
type Phase =
  /** The call has no transaction. */
  | { is: "unsigned" }
  /** No answer has ended `tx`, or the name's record has yet to explain that answer. */
  | { is: "ready"; tx: Sendable }
  /** `tx` can never become final. */
  | { is: "expired"; tx: Sendable }
  /** The nodes have refused `tx` in a delivery that began at `lossMark`. It is not sent again, unless a loss outdates that. */
  | { is: "refused"; tx: Sendable; error: PosnetError; lossMark: string }
  /** The signer or the check of an asset has failed. The call signs nothing more. */
  | { is: "unsignable"; error: unknown };

/** What follows a read that has not decided. `wait` is for another caller's transaction with the same payments. */
type Action = "sign" | "send" | "wait" | { fail: unknown };

export class TicketCall {
  readonly #connection: Connection;
  readonly #order: Order;
  readonly #source: Source;
  readonly #deadline: number;
  readonly #delay: Delay;
  readonly #ask: Ask;
  #phase: Phase;
  /** The last delivery, unless the call has sent nothing. */
  #delivery: Delivery | undefined;
  /** Whether a node has shown the name as unused or pending during this call. A payment is then not `earlier`. */
  #wasOpen = false;

  constructor(connection: Connection, order: Order, source: Source, deadline: number, delay: Delay) {
    this.#connection = connection;
    this.#order = order;
    this.#source = source;
    this.#deadline = deadline;
    this.#delay = delay;
    this.#ask = connection.nodes.asker(deadline, connection.signal);
    this.#phase = source.held ? { is: "ready", tx: source.held } : { is: "unsigned" };
  }

  async run(): Promise<Paid> {
    const { nodes, inFlight, signal } = this.#connection;
    const { name, want, cancels } = this.#order;
    await nodes.findStaleNodes(this.#deadline, signal); // a loss makes the connection forget the terms

    // A cancellation depends on the balance and on what is pending. A retry may only have to wait for its first transaction.
    const { terms } = nodes.chain;
    const isNew = !cancels && !this.#source.hasBegun && inFlight.accepted(want).length === 0;
    if (terms && isNew && !faultOfName(name) && !faultOfRecipient(this.#order)) {
      await this.#sign({ name, want, pending: undefined }, terms);
      const paid = await this.#send();
      if (paid) return paid;
    }
    return this.#readUntilDecided();
  }

  async #readUntilDecided(): Promise<Paid> {
    const { nodes, signal } = this.#connection;
    let { settleOutbox } = this.#source;

    for (let attempts = 0, pauses = 0; ; ) {
      const state = await this.#read();
      if (settleOutbox && !state.own.usedBy?.content) {
        const paid = await settleOutbox(state);
        if (paid) return paid;
        settleOutbox = undefined;
        continue;
      }
      if (!hasTickets(state.account)) {
        await this.#awaitFirstBlock(state.account);
        continue;
      }

      const step = await this.#judge(state);
      if (!("want" in step)) return step;
      this.#wasOpen = true;

      const action = await this.#choose(step, state);
      if (typeof action === "object") return this.#fail(action.fail, step, state);

      const needsPause = action === "wait" || ++attempts > quickAttempts;
      if (needsPause && !(await pauseAfter(pauses++, this.#deadline, [], signal))) {
        if (step.pending) await this.#delay.ask(nodes, this.#deadline, signal);
        throw this.#unknown("it is not final yet");
      }
      if (action === "wait") continue;

      if (action === "sign") await this.#sign(step, state.account);
      const paid = await this.#send();
      if (paid) return paid;
    }
  }

  /** Reads the name, and tells `InFlight` what that shows. */
  async #read(): Promise<NameState> {
    const { inFlight } = this.#connection;
    const { want } = this.#order;
    const hasFailed = this.#phase.is === "refused" || this.#phase.is === "unsignable";
    const deadline = hasFailed ? Math.max(this.#deadline, Date.now() + lastRead) : this.#deadline;
    const known = [...("tx" in this.#phase ? [this.#phase.tx.body] : []), ...inFlight.all(want)];

    const state = await readName(this.#connection, this.#order, deadline, known).catch((error: unknown) => {
      throw this.#unknown(error);
    });

    const { account, own, other } = state;
    for (const [place, { usedBy }] of [[this.#order.own, own], [this.#order.other, other]] as const) {
      const isClosed = usedBy !== undefined && !isOpenRun(usedBy);
      const isOver = (tx: Body) => (isClosed && isOfName(tx, usedBy.tag)) || hasExpired(account, tx.validUntil);
      if (place) inFlight.drop({ ...want, nonce: place.nonce }, isOver);
    }
    if (own.pending) inFlight.add(own.pending);
    return state;
  }

  async #awaitFirstBlock(account: Account): Promise<void> {
    try {
      await awaitTickets(this.#connection, account, this.#deadline);
    } catch (error) {
      const mayBePaid = hasCode(error, "unreachable") || this.#connection.inFlight.accepted(this.#order.want).length > 0;
      throw mayBePaid ? this.#unknown(error) : error;
    }
  }

  /** Returns the result if the name's records have fulfilled the order, and otherwise what to send. It throws if they exclude it. */
  async #judge(state: NameState): Promise<Paid | Step> {
    const order = this.#order;
    const { signer } = this.#source;
    const { account, own, other } = state;
    if (order.cancels && signer) return cancellationSteps(order, state)[0] ?? (own.usedBy ?? other.usedBy ?? own.hiddenBy)!;

    const record = await judgeOrder(this.#ask, order, state, this.#connection.inFlight.accepted(order.want));
    if (record) return receipt(record, !this.#wasOpen && !this.#delivery?.concurrent.has(record.id));

    const want = signer && !hasNames(account) ? withoutField(order.want) : order.want;
    return { name: order.name, want, pending: own.pending };
  }

  async #choose(step: Step, state: NameState): Promise<Action> {
    const { signer, check } = this.#source;
    const { want, pending } = step;
    await check?.().catch((error: unknown) => {
      const mayBePaid = this.#connection.inFlight.accepted(want).some((tx) => samePayments(tx, want));
      throw mayBePaid || hasCode(error, "unreachable") ? this.#unknown(error) : error;
    });

    const phase = (this.#phase = await this.#updatedPhase(step, state.account));
    const paidInvoice = phase.is === "refused" && phase.error instanceof InvoicePaidError ? phase.error : undefined;
    const isDoomed = paidInvoice && pending && sharesRefusal(want, pending);
    const isAwaited = pending !== undefined && samePayments(pending, want) && !isDoomed;

    if (phase.is === "ready") return this.#needsNewSignature(phase.tx, step, state.account) ? "sign" : "send";
    if (isAwaited) return "wait";

    switch (phase.is) {
      case "unsigned": {
        const fault = this.#faultOfNew(state);
        return fault ? { fail: fault } : "sign";
      }
      case "expired":
        return signer ? "sign" : { fail: new PosnetError("expired", "the file has expired: propose it again under the same name") };
      case "unsignable":
        return { fail: phase.error };
      case "refused": {
        const { tx, error } = phase;
        if (paidInvoice) return { fail: await invoicePaid(this.#connection, step.name, tx.body, paidInvoice) };
        if (this.#needsNewSignature(tx, step, state.account)) return "sign";

        const lack = hasCode(error, "insufficient_balance") ? lackOfFunds(state.account, tx.body, this.#key) : undefined;
        return { fail: lack ?? error };
      }
    }
  }

  /** The phase in the light of a read. */
  async #updatedPhase({ want }: Step, account: Account): Promise<Phase> {
    const { nodes, inFlight, signal } = this.#connection;
    const phase = this.#phase;
    if (!("tx" in phase)) return phase;

    const { tx } = phase;
    if (this.#source.signer) {
      // A nameless cancellation goes on to its second ticket, or the chain has changed its version.
      const isOfOtherStep = tx.body.nonce !== want.nonce || Boolean(tx.body.name) !== Boolean(want.name);
      if (isOfOtherStep) return { is: "unsigned" };
      if (hasExpired(account, tx.body.validUntil)) return { is: "expired", tx };
    }

    // A paid invoice ends even a transaction that a node has accepted, unless its earlier payment is lost.
    if (phase.is === "refused" && phase.error instanceof InvoicePaidError) {
      if (await nodes.outdates(phase.lossMark, this.#deadline, signal)) return { is: "ready", tx };
      inFlight.drop(want, (other) => sharesRefusal(tx.body, other));
    }
    return phase;
  }

  /** Why nothing may be signed for a name that no record decides. */
  #faultOfNew({ account, own, other }: NameState): Error | undefined {
    const { name, want, cancels } = this.#order;
    const { hasBegun } = this.#source;
    const isKnown = hasBegun || isTaken(own) || isTaken(other) || this.#connection.inFlight.accepted(want).length > 0;

    const fault = faultOfRecipient(this.#order) ?? (isKnown ? undefined : faultOfName(name));
    return fault ?? (hasNames(account) || hasBegun || cancels ? undefined : noNames());
  }

  /** Whether a valid transaction pays too low a fee, or was stored by another key and is refused. */
  #needsNewSignature(tx: Sendable, step: Step, terms: Terms): boolean {
    const { signer, held } = this.#source;
    if (!signer) return false;

    const isOutbid = this.#order.cancels && tx.body.fee < this.#leastFee(step, terms);
    const isOfOtherKey = this.#phase.is === "refused" && tx === held && keyOf(tx) !== this.#key;
    return isBelowMinimum(tx, terms) || isOutbid || isOfOtherKey;
  }

  /** Leads to `ready` or `unsignable`. If the call has a valid transaction, only the fee changes. */
  async #sign(step: Step, terms: Terms & { balance?: bigint }): Promise<void> {
    const { nodes, assets } = this.#connection;
    const valid = this.#phase.is === "ready" || this.#phase.is === "refused" ? this.#phase.tx.body : undefined;
    const leastFee = this.#leastFee(step, terms);
    const fee = valid ? raisedFee(valid.fee, leastFee) : leastFee;

    try {
      for (const asset of this.#order.assets) await assets.confirm(asset, this.#ask, this.#deadline);

      const draft = { ...step.want, fee, validUntil: valid?.validUntil ?? BigInt(validUntil(terms)) };
      const body = this.#order.cancels && terms.balance === fee ? await withoutPos(this.#ask, draft) : draft;
      this.#phase = { is: "ready", tx: await sign(this.#source.signer!, nodes.chain.genesisHash, body, this.#deadline) };
    } catch (error) {
      this.#phase = { is: "unsignable", error };
    }
  }

  /** Sends a transaction that is `ready` until an answer decides. It returns a result only for a payment that is final. */
  async #send(): Promise<Paid | undefined> {
    if (this.#phase.is !== "ready") return undefined;

    const { nodes, inFlight, submissions, signal } = this.#connection;
    const { tx } = this.#phase;
    const { body } = tx;
    const { lossMark } = nodes.chain;
    const hasSameExpiry = (other: Body) => other.validUntil === body.validUntil;
    const feeIsOutdated = () => this.#ask(accountQuestion(body.from)).then((account) => isBelowMinimum(tx, account), () => false);

    const delivery = new Delivery(tx, {
      nodes,
      submissions: this.#delivery?.id === tx.id ? undefined : submissions, // no read has explained what a shared request said
      signal,
      deadline: this.#deadline,
      delay: this.#delay,
      mayBeAccepted: inFlight.accepted(body).some(hasSameExpiry),
      feeIsOutdated: this.#source.signer && feeIsOutdated,
    });
    this.#delivery = delivery;

    const endSending = inFlight.beginSending(body, delivery);
    const result = await delivery.run().catch((error: unknown) => {
      inFlight.add(body); // an aborted request may have arrived
      endSending();
      throw error;
    });
    if (result.state !== "paid" && delivery.mayBeAccepted) inFlight.add(body);
    endSending();
    this.#wasOpen ||= delivery.wasPending;

    switch (result.state) {
      case "paid":
        inFlight.drop(body, (other) => isOfName(other, this.#order.own.tag));
        // A cancellation may have stopped a run that has paid some deals, or may need a second transaction.
        return this.#order.cancels ? undefined : receipt(result.paid, false);
      case "ticket_used":
        return undefined;
      case "failed":
        inFlight.drop(body, hasSameExpiry);
        this.#phase = { is: "expired", tx };
        return undefined;
      case "undecided":
        if (!(result.error instanceof PosnetError) || result.error.code === "unreachable") throw this.#unknown(result.error);
        this.#phase = { is: "refused", tx, error: result.error, lossMark };
        return undefined;
      default:
        throw this.#unknown("a node answered as if it had no ticket");
    }
  }

  /** Ends a call that can do nothing more for a name that is open. */
  #fail(cause: unknown, { want, pending }: Step, { own, other }: NameState): Paid {
    const isPending = pending !== undefined && !(cause instanceof InvoicePaidError); // `InFlight` has it, unless it is refused too
    const mayBeFinal = isPending || other.pending !== undefined || this.#connection.inFlight.accepted(want).length > 0;
    if (mayBeFinal) throw this.#unknown(cause);

    const half = this.#order.cancels && this.#source.signer && [own.usedBy, other.usedBy].find((record) => record && !record.tag);
    if (!half) throw cause;
    if (hasCode(cause, ...lastingRefusals)) return half;
    throw unknownOutcome(this.#order.name, `its cancellation is not complete: ${reason(cause)}`, cause);
  }

  /** The fee of a transaction that this call signs. */
  #leastFee({ want, pending }: Step, terms: Terms): bigint {
    return feeRate(this.#order, terms, pending) * weightOf(want, needsApproval(want, this.#key) ? 1 : 0);
  }

  get #key(): string {
    return this.#source.signer?.address.toLowerCase() ?? "";
  }

  #unknown(cause: unknown): PosnetError {
    return unknownOutcome(this.#order.name, reason(cause), cause instanceof Error ? cause : undefined);
  }
}
