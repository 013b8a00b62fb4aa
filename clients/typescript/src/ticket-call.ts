// One call that pays, sends or cancels with a ticket. The rules are in "Pay once with a ticket" in docs/client-rules.md.
// All its transactions have the same ticket, so signing again is always safe. What needs care is the report.
// The ticket of an alias is another ticket, so nothing is signed or sent while one is used or pending.
import type { Ask } from "./agreement.js";
import { formatFixed, posDecimals } from "./amount.js";
import { type Account, accountQuestion } from "./answers.js";
import { withoutPos } from "./cancellation.js";
import { conflict } from "./conflict.js";
import type { Delay } from "./delay.js";
import { Delivery } from "./delivery.js";
import { hasCode, OtherNonce, PosnetError, reason, unknownOutcome } from "./errors.js";
import { awaitTickets } from "./first-block.js";
import { hasExpired } from "./in-flight.js";
import { findUsedBy, leavesOpen, type NamedTicket, readDecidingTicket, visibleCancellation } from "./name-state.js";
import { checkNewName, fileAliasesOf } from "./names.js";
import { pauseAfter } from "./nodes.js";
import { checkRecipient, feeRate, type Order, ticketsOf } from "./order.js";
import { Entry, type Outbox } from "./outbox.js";
import { type Paid, raisedFee, receipt } from "./outcome.js";
import { mostParts, paymentsOf, samePayments, weightOf } from "./parts.js";
import type { Connection } from "./payment.js";
import type { Shown } from "./shared-reads.js";
import { needsApproval, type Sendable, sign, type Signed, type Signer } from "./signed.js";
import { cancelsTicket, hasTickets, isTicket, type UsedBy } from "./ticket.js";
import { type Body, fieldsOf, validUntil } from "./transaction.js";
import { warnOfAlias } from "./warnings.js";

/** After how many rounds a call pauses between them. */
const quickRounds = 2;

/** Where the transaction comes from. That of an approval file cannot be signed again. */
export type Source = Signing | Filed;

interface Filed {
  file: Sendable;
  /** Throws if the file must not be sent. It is not called if the name is paid or cancelled already. */
  check(): Promise<void>;
}

interface Signing {
  signer: Signer;
  outbox?: Outbox | undefined;
  /** A failed transaction with an ordinary nonce, which the outbox still holds for the name. */
  replaces?: Signed | undefined;
  /** For a cancellation: the payment that the caller's outbox holds for the name. */
  stops?: Signed | undefined;
}

/** The transaction to send, and what this call knows about it. */
interface Held {
  tx: Sendable;
  /** Whether a node may have accepted it, or a version of it with a lower fee. */
  mayBeAccepted: boolean;
  expired?: boolean;
  /** Why its last delivery ended without an outcome. */
  error?: Error;
}

/** The ticket that decides, which may be that of an alias. */
type State = NamedTicket & { account: Account };

export class TicketCall {
  readonly #connection: Connection;
  #order: Order;
  readonly #deadline: number;
  readonly #delay: Delay;
  readonly #ask: Ask;
  readonly #signer: Signer | undefined;
  readonly #replaces: Signed | undefined;
  readonly #stops: Signed | undefined;
  readonly #entry: Entry | undefined;
  readonly #checkFile: Filed["check"] | undefined;
  #held: Held | undefined;
  /** The held transaction as an outbox has it, unless it comes from a file. */
  #stored: Signed | undefined;
  #hasSigned = false;
  /** The same payment under an alias, which a node has shown as pending. */
  #awaited: Body | undefined;

  constructor(connection: Connection, order: Order, source: Source, delay: Delay) {
    this.#connection = connection;
    this.#order = order;
    this.#deadline = Date.now() + connection.timeout;
    this.#delay = delay;
    this.#ask = connection.nodes.asker(this.#deadline, connection.signal);

    if ("file" in source) {
      this.#held = { tx: source.file, mayBeAccepted: false };
      this.#checkFile = source.check;
      return;
    }
    const { genesisHash } = connection.nodes.chain;
    this.#signer = source.signer;
    this.#replaces = source.replaces;
    this.#stops = source.stops;
    this.#entry = source.outbox && new Entry(source.outbox, order.name, genesisHash, this.#deadline);
  }

  async run(): Promise<Paid> {
    await this.#connection.nodes.findStaleNodes(this.#deadline, this.#connection.signal);
    return this.#rounds();
  }

  /** Each round reads the ticket first, so that no refusal is reported for a payment that another machine has made. */
  async #rounds(): Promise<Paid> {
    for (let round = 0; ; round++) {
      await this.#load();
      if (round === 0 && (this.#stored || this.#replaces)) this.#order = { ...this.#order, aliases: fileAliasesOf(this.#order.name) };

      const state = await this.#read();
      this.#connection.reads.hasTickets = hasTickets(state.account);
      const paid = state.order === this.#order ? await this.#followOwn(state) : await this.#followAlias(state);
      if (paid) return this.#report(state, receipt(paid, round === 0 && state.usedBy !== undefined));

      const { nodes, signal } = this.#connection;
      if (state.pending && round >= quickRounds) await this.#delay.ask(nodes, this.#deadline, signal);
      const hasTime = round < quickRounds || (await pauseAfter(round - quickRounds, this.#deadline, [], signal));
      if (!hasTime) throw this.#unknown("it is not final yet");
    }
  }

  /** Warns if the caller may have meant a new payment. */
  async #report({ order }: State, paid: Paid): Promise<Paid> {
    if (order !== this.#order && !order.cancels) await warnOfAlias(this.#connection, order.label, order.name, paid);
    return paid;
  }

  /** One round in which the name's own ticket decides. */
  async #followOwn(state: State): Promise<Paid | undefined> {
    if (state.usedBy) return this.#conclude(this.#order, state.usedBy);

    // One node's pool does not show what waits at the others.
    const isAwaited = this.#awaited !== undefined && !hasExpired(state.account, this.#awaited.validUntil);
    if (isAwaited) return undefined;

    const visible = visibleCancellation(this.#connection.nodes.chain.genesisHash, state, this.#stops?.body);
    if (visible && this.#signer && !this.#held && hasTickets(state.account)) {
      await this.#cancelAlias(visible, this.#signer);
      return undefined;
    }

    const isNew = !state.pending && (!this.#held || this.#held.expired);
    if (isNew) await this.#entry?.checkVisible();

    try {
      await this.#checkBeforeSending(state);
    } catch (error) {
      throw hasCode(error, "unreachable") ? this.#unknown(error) : this.#failure(error);
    }
    if (!hasTickets(state.account)) return undefined; // block 1 has come, and may have used the ticket

    const usedBy = await this.#deliver(await this.#prepare(state));
    return usedBy && this.#conclude(this.#order, usedBy);
  }

  /** These refusals come after the look-up, so that the retry of an earlier payment still finds it. */
  async #checkBeforeSending({ account, pending }: State): Promise<void> {
    const { name, want, cancels } = this.#order;
    await awaitTickets(this.#connection, account, this.#deadline);
    if (!hasTickets(account)) return;

    await this.#checkFile?.();
    if (this.#held || cancels) return;
    if (!pending || !samePayments(pending, want)) checkRecipient(this.#order);
    if (!pending && !this.#replaces) checkNewName(name);
  }

  /** One round in which the ticket of an alias decides. */
  async #followAlias(state: State): Promise<Paid | undefined> {
    const { order, usedBy, pending, account, height } = state;
    if (!this.#signer && leavesOpen(state, this.#order)) {
      this.#awaited = undefined; // it was this alias's cancellation
      return this.#followOwn({ account, height, order: this.#order });
    }
    if (usedBy) return this.#concludeAlias(order, usedBy, account);

    if (order.cancels && this.#signer) {
      await this.#cancelAlias(order, this.#signer);
      return undefined;
    }

    if (!samePayments(pending!, order.want)) throw this.#unknown("another transaction is pending under its name");
    this.#awaited = pending;
    return undefined;
  }

  /** Uses up the ticket of an alias. A later round judges the result. */
  async #cancelAlias(alias: Order, signer: Signer): Promise<void> {
    const cancellation = new TicketCall(this.#rest, alias, { signer }, this.#delay);
    await cancellation.run().catch((error: unknown) => {
      if (!hasCode(error, "cancelled")) throw error;
    });
  }

  /** A used alias does not stop a transaction with the name's own ticket, so it cannot prove that nothing is paid. */
  async #concludeAlias(alias: Order, usedBy: UsedBy, account: Account): Promise<Paid> {
    const { want, cancels } = this.#order;
    const own = this.#heldMayHappen ? this.#held?.tx.body : this.#stops?.body;
    const isValid = own?.nonce === want.nonce && !hasExpired(account, own.validUntil);
    if (!isValid && !this.#connection.inFlight.has(want)) return this.#conclude(alias, usedBy);

    const open = this.#unknown("the name is used, but another transaction with it may still become final");
    const paid = await this.#conclude(alias, usedBy).catch((error: unknown) => {
      const saysUnpaid = hasCode(error, "cancelled") || (hasCode(error, "other_payment") && !cancels);
      throw saysUnpaid ? open : error;
    });
    if (cancels) throw open;
    return paid;
  }

  /** Holds the transaction that the outbox has for the name, if there is one. `wasEmpty`: it had none before this call wrote. */
  async #load(wasEmpty = false): Promise<void> {
    if (!this.#entry) return;

    const found = await this.#entry.read();
    if (found?.text === (this.#stored ?? this.#replaces)?.text) return;
    if (!found && wasEmpty) throw this.#failure(badOutbox(this.#order.name));
    if (!found) throw this.#unknown("it has disappeared from the outbox");
    if (!isTicket(found.body.nonce)) throw new OtherNonce(this.#order.label, found);
    if (found.body.nonce !== this.#order.want.nonce) throw this.#unknown("the outbox has the ticket of another name");

    this.#stored = found;
    this.#held = { tx: found, mayBeAccepted: true };
  }

  /** After a shared read with too low a balance, other nodes are asked, unless a ticket is used already. */
  async #read(): Promise<State> {
    const { want } = this.#order;
    const { nodes, reads } = this.#connection;
    const tickets = ticketsOf(nodes.chain.genesisHash, this.#order);
    const joined = await reads.join(want.from, tickets, this.#deadline, () => this.#readRest(), this.#connection.signal);
    if ("own" in joined) return joined.own;

    const { shared } = joined;
    const isUsed = tickets.some((nonce) => shared?.tickets.get(nonce)?.usedBy);
    const counts = shared && (isUsed || !this.#refusalOf(shared.account));
    return this.#readRest(counts ? shared : undefined);
  }

  /** Reads what is not shown, the account first: a balance that is too low may be the result of this very payment. */
  async #readRest(shown?: Shown): Promise<State> {
    const { want } = this.#order;
    const { nodes, inFlight } = this.#connection;
    try {
      const account = shown?.account ?? (await this.#account());
      if (!hasTickets(account)) return { account, height: account.height, order: this.#order };

      const ticket = await readDecidingTicket(this.#ask, nodes.chain.genesisHash, this.#order, shown);
      inFlight.drop(want, (until) => hasExpired(account, until));
      if (ticket.pending) inFlight.add(ticket.pending);
      return { ...ticket, account };
    } catch (error) {
      if (this.#heldMayHappen) inFlight.add(this.#held!.tx.body); // it may come from the outbox, which a lookup does not read
      throw this.#unknown(error);
    }
  }

  /** Reads the sender's account, if possible from a node that shows enough balance. */
  async #account(): Promise<Account> {
    let last: Account | undefined;
    const refuse = (account: Account): PosnetError | undefined => {
      last = account;
      return this.#refusalOf(account);
    };

    try {
      return await this.#ask({ ...accountQuestion(this.#order.want.from), refuse });
    } catch (error) {
      if (!last) throw error;
      return last;
    }
  }

  /** Why another node should be asked for the account. */
  #refusalOf(account: Account): PosnetError | undefined {
    return this.#held ? undefined : this.#lackOfFunds(account, this.#leastFee(account, undefined));
  }

  /** Returns a transaction that is worth sending while the ticket is unused. */
  async #prepare(state: State): Promise<Held> {
    const isPending = state.pending !== undefined && samePayments(state.pending, this.#order.want);
    await this.#checkHeld(isPending);

    const wasEmpty = !this.#stored && !this.#replaces;
    try {
      const next = await this.#next(state);
      if (next) await this.#signAndStore(next);
    } catch (error) {
      await this.#load(); // another call may send what the outbox holds now
      throw this.#failure(error);
    }

    await this.#load(wasEmpty); // another call may have stored its transaction first
    await this.#checkHeld(isPending);
    const held = this.#held!;

    // A pool holds one transaction for a ticket. If another machine's makes the same payments, the call waits.
    if (held.error && !isPending) throw this.#failure(held.error);
    return held;
  }

  /** Refuses a name that the outbox holds for another payment. */
  async #checkHeld(isPending: boolean): Promise<void> {
    const { label, want } = this.#order;
    if (!this.#held || samePayments(this.#held.tx.body, want)) return;

    if (isPending) throw this.#unknown("it is pending, but the outbox holds its name for another payment");
    throw await conflict(this.#ask, label, this.#held.tx.body, want, `the outbox holds transaction ${this.#held.tx.id}`);
  }

  /** The transaction to sign, unless signing would not help. */
  async #next({ account, pending }: State): Promise<Body | undefined> {
    const held = this.#held;
    if (!this.#signer) {
      if (held?.expired) throw new PosnetError("expired", "the file has expired: propose it again under the same name");
      return undefined;
    }

    const fee = this.#leastFee(account, pending);
    if (held && !held.expired) return this.#improved(held, account, fee);

    for (const asset of this.#order.assets) await this.#connection.assets.confirm(asset, this.#ask, this.#deadline);
    const body = { ...this.#order.want, fee, validUntil: BigInt(validUntil(account)) };
    if (this.#order.cancels && account.balance === fee) return withoutPos(this.#ask, body);

    const lack = this.#lackOfFunds(account, fee);
    if (lack) throw lack;
    return body;
  }

  /** The held transaction for a new signature, if its fee is too low, or if it is refused and is another key's. */
  #improved({ tx: { body }, error }: Held, account: Account, leastFee: bigint): Body | undefined {
    const key = this.#stored?.request.approvals?.[0]?.key ?? body.from;
    const ofOtherKey = error instanceof PosnetError && !this.#hasSigned && key !== this.#key;
    const outbid = this.#order.cancels && body.fee < leastFee;
    if (!this.#isBelowMinimum(account) && !outbid && !ofOtherKey) return undefined;

    const fee = raisedFee(body.fee, leastFee);
    return this.#lackOfFunds(account, fee) ? undefined : { ...body, fee };
  }

  async #signAndStore(body: Body): Promise<void> {
    this.#hasSigned = true;
    const signed = await sign(this.#signer!, this.#connection.nodes.chain.genesisHash, fieldsOf(body), this.#deadline);
    await this.#entry?.write(signed, this.#stored ?? this.#replaces);

    this.#stored = signed;
    this.#held = { tx: signed, mayBeAccepted: this.#heldMayHappen };
  }

  /** Sends a transaction until an answer decides, and returns the ticket's record if it is used. */
  async #deliver(held: Held): Promise<UsedBy | undefined> {
    const { nodes, inFlight, submissions, signal } = this.#connection;
    const { body } = held.tx;
    const delivery = new Delivery(held.tx, {
      nodes,
      submissions,
      signal,
      deadline: this.#deadline,
      delay: this.#delay,
      mayBeAccepted: held.mayBeAccepted,
      feeIsOutdated: () => this.#account().then((account) => this.#isBelowMinimum(account), () => false),
    });

    const endSending = inFlight.beginSending(body);
    const result = await delivery.run().catch((error: unknown) => {
      inFlight.add(body); // an aborted request may have arrived
      endSending();
      throw error;
    });
    held.mayBeAccepted = delivery.mayBeAccepted;
    if (held.mayBeAccepted) inFlight.add(body);
    endSending();

    switch (result.state) {
      case "paid":
        return { ...result.paid, body };
      case "ticket_used":
        return result.usedBy;
      case "failed":
        held.expired = true;
        inFlight.drop(body, (until) => until === body.validUntil);
        return undefined;
      case "fee_outdated":
        held.error = new PosnetError("fee_too_low", "the network has raised its minimum fee");
        return undefined;
      case "undecided":
        if (Date.now() >= this.#deadline || hasCode(result.error, "unreachable")) throw this.#unknown(result.error);
        held.error = result.error;
        return undefined;
      default:
        throw this.#unknown("a node answered as if it had no ticket");
    }
  }

  /** Reports the result of a used ticket: the name's own, or that of an alias. */
  async #conclude(order: Order, usedBy: UsedBy): Promise<Paid> {
    const { label, want, cancels } = order;
    const { id, height } = usedBy;
    this.#connection.inFlight.drop(want, () => true);

    const fact = `transaction ${id} in block ${height} has used its ticket`;
    const held = this.#held?.tx;
    const body = held?.id === id ? held.body : await findUsedBy(this.#ask, { order, usedBy });
    if (!body) throw this.#unknown(`${fact}, and no node that was asked shows what it paid`);

    if (samePayments(want, body)) return { id, height };
    if (cancelsTicket(body)) throw new PosnetError("cancelled", `"${label}" was cancelled by transaction ${id}`);
    const rest = paymentsOf(body).length === mostParts ? ". It may be a run with unpaid rows, which 'posnet tx cancel' stops" : "";
    if (cancels) throw new PosnetError("other_payment", `it is too late to cancel: "${label}" is paid, because ${fact}${rest}`);
    throw await conflict(this.#ask, label, body, want, fact);
  }

  /** An error is a refusal only if no transaction with the ticket is known that may still become final. */
  #failure(cause: unknown): unknown {
    const mayHappen = this.#heldMayHappen || this.#connection.inFlight.has(this.#order.want);
    return mayHappen ? this.#unknown(cause) : cause;
  }

  get #heldMayHappen(): boolean {
    return this.#held !== undefined && this.#held.mayBeAccepted && !this.#held.expired;
  }

  /** The connection for a call that is part of this one. */
  get #rest(): Connection {
    return { ...this.#connection, timeout: this.#deadline - Date.now() };
  }

  get #key(): string {
    return this.#signer?.address.toLowerCase() ?? "";
  }

  #isBelowMinimum(account: Account): boolean {
    if (!this.#stored) return false;

    const { body, request } = this.#stored;
    return body.fee < minFeeOf(account) * weightOf(body, request.approvals?.length ?? 0);
  }

  /** The fee of a transaction that this call signs now. */
  #leastFee(account: Account, pending: Body | undefined): bigint {
    const { want } = this.#order;
    const weight = weightOf(want, needsApproval(want, this.#key) ? 1 : 0);
    return feeRate(this.#order, minFeeOf(account), pending) * weight;
  }

  #lackOfFunds({ address, balance }: Account, fee: bigint): PosnetError | undefined {
    const spent = paymentsOf(this.#order.want).filter(({ from, asset }) => from === address && asset === 0n);
    const cost = spent.reduce((sum, { amount }) => sum + amount, fee);
    if (balance >= cost) return undefined;

    const [has, needs] = [balance, cost].map((amount) => `${formatFixed(amount, posDecimals)} POS`);
    const hint = balance === 0n && address === this.#key ? ". If this key signs for another account, name that in `for`" : "";
    return new PosnetError("insufficient_balance", `${address} has ${has}, but the payment and its fee need ${needs}${hint}`);
  }

  #unknown(cause: unknown): PosnetError {
    return unknownOutcome(this.#order.label, reason(cause), cause instanceof Error ? cause : undefined);
  }
}

function badOutbox(name: string): PosnetError {
  return new PosnetError("bad_outbox", `after outbox.put, outbox.get("${name}") does not give what was put: nothing was sent`);
}

function minFeeOf(account: Account): bigint {
  return BigInt(account.minFee ?? 0);
}
