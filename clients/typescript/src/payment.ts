// The state machine of one call of `pay` with an ordinary nonce. The rules are in "Pay once" in docs/client-rules.md.
import { pos, units } from "./amount.js";
import { type Account, accountQuestion } from "./answers.js";
import { asAddress, asMemo } from "./arguments.js";
import type { Delay } from "./delay.js";
import { Delivery, type Result } from "./delivery.js";
import { OtherNonce, PosnetError, reason, unknownOutcome } from "./errors.js";
import type { InFlight } from "./in-flight.js";
import type { KnownAssets } from "./known-assets.js";
import { isTaken, readDecidingTicket } from "./name-state.js";
import type { Nodes } from "./nodes.js";
import { type Order, ticketsOf } from "./order.js";
import { Entry, indexPrefix, type Outbox } from "./outbox.js";
import { type Paid, raisedFee, receipt } from "./outcome.js";
import { weightOf } from "./parts.js";
import type { SharedReads } from "./shared-reads.js";
import type { SharedSubmissions } from "./shared-submissions.js";
import { needsApproval, sign, type Signed, type Signer } from "./signed.js";
import { cancelsTicket, hasTickets, isTicket } from "./ticket.js";
import { sleep } from "./time.js";
import { type Body, type Contents, equalContents, fieldsOf, validUntil } from "./transaction.js";
import type { Turns } from "./turns.js";
import { warnBeforeFirstBlock } from "./warnings.js";

/** The pause before a payment that has failed repeatedly is signed again, in milliseconds. */
const failurePause = 50;

export interface Payment {
  /** The address that is paid. */
  to: string;
  /** A string is in POS, such as "1.5"; a bigint is in base units, as in answers. Other assets need a bigint. */
  amount: string | bigint;
  /** At most 128 bytes. */
  memo?: string | undefined;
  /** The name of this payment in your outbox, such as "order-4711". It is paid once, however often you ask. */
  once: string;
  /** Makes the chain itself pay the name once for the account, so that no outbox is needed. It needs protocol 3. */
  ticket?: boolean | undefined;
  /** A full name, such as "EURB.812.3". The default is "POS", with a warning. Any other asset implies `ticket`. */
  asset?: string | undefined;
  /** The account that pays, if it is not the signer's address. That implies `ticket`. The key alone must suffice. */
  for?: string | undefined;
}

/** What the payments of one connection share. */
export interface Connection {
  nodes: Nodes;
  turns: Turns;
  inFlight: InFlight;
  reads: SharedReads;
  submissions: SharedSubmissions;
  assets: KnownAssets;
  /** The `minFee` of the genesis, for nodes that do not report the current one. */
  genesisFee: bigint;
  /** How long a call tries, in milliseconds. */
  timeout: number;
  /** The outbox of calls that name none. */
  outbox?: Outbox | undefined;
  /** Ends the requests and pauses of one call, which has its own copy of the connection. */
  signal?: AbortSignal | undefined;
}

/** A transaction that the outbox holds for the name, and what this call knows about it. */
interface Stored {
  signed: Signed;
  /** Whether this call chose its nonce, and has not changed its fee since. */
  choseNonce: boolean;
  /** Whether a node may have accepted it, or a version of it with a lower fee. */
  mayBeAccepted: boolean;
}

export class PaymentCall {
  readonly #connection: Connection;
  readonly #signer: Signer;
  readonly #order: Order;
  readonly #from: string;
  readonly #name: string;
  readonly #contents: Body;
  readonly #deadline: number;
  readonly #signal: AbortSignal | undefined;
  readonly #delay: Delay;
  readonly #entry: Entry;
  #endTurn = () => {};
  /** The sender's account as a node last showed it, also with a balance that is too low. */
  #lastAccount: Account | undefined;
  /** Whether the payment may have become final through this call. */
  #mayHavePaid = false;

  constructor(connection: Connection, signer: Signer, order: Order, outbox: Outbox, delay: Delay) {
    const { name, want } = order;
    this.#order = order;
    this.#connection = connection;
    this.#signer = signer;
    this.#from = want.from;
    this.#name = name;
    this.#contents = want;
    this.#deadline = Date.now() + connection.timeout;
    this.#signal = connection.signal;
    this.#delay = delay;
    this.#entry = new Entry(outbox, name, connection.nodes.chain.genesisHash, this.#deadline);
  }

  async run(): Promise<Paid> {
    await this.#connection.nodes.findStaleNodes(this.#deadline, this.#signal);
    try {
      return await this.#settle();
    } finally {
      this.#endTurn();
    }
  }

  async #settle(): Promise<Paid> {
    const { nodes } = this.#connection;
    const before = { height: nodes.chain.height, lossMark: nodes.chain.lossMark };
    const existing = await this.#read();
    let stored = existing ? storedByOthers(existing) : await this.#begin();

    for (let replacements = 0; ; replacements++) {
      const seen = nodes.chain.lossMark;
      const result = await this.#deliver(stored);
      this.#endTurn();

      const mayBeEarlier = !stored.choseNonce && result.state !== "undecided" && result.state !== "fee_outdated";
      if (mayBeEarlier && (await nodes.outdates(seen, this.#deadline, this.#signal))) continue;

      switch (result.state) {
        case "paid": {
          const wasFinal = result.paid.height <= before.height && nodes.chain.lossMark === before.lossMark;
          return receipt(result.paid, !this.#mayHavePaid || wasFinal);
        }
        case "cancelled":
          throw new PosnetError("cancelled", `"${this.#name}" was cancelled by transaction ${result.by}`);
        case "ambiguous":
          stored = await this.#afterEqualPayment(stored, result.by);
          break;
        case "ticket_used":
          throw new OtherNonce(this.#name);
        case "undecided":
          stored = await this.#giveUp(stored, result.error);
          break;
        case "fee_outdated":
          stored = await this.#raiseFee(stored);
          break;
        case "failed":
          if (replacements > 0) await sleep(failurePause, this.#signal);
          stored = await this.#signNew(stored.signed, result.expired);
          break;
      }

      const outOfTime = replacements > 0 && Date.now() >= this.#deadline;
      if (outOfTime) throw unknownOutcome(this.#name, "it had to be signed again, and the time is over");
    }
  }

  /** The state "new". Calls whose outbox implies tickets find out together, without turns, that the chain has them. */
  async #begin(): Promise<Stored> {
    const alone = () => this.#signNew(undefined);
    const mayGetTicket = fitsTicket(this.#order) && (await this.#entry.impliesTickets().catch(() => false));
    if (!mayGetTicket) return alone();

    const { nodes, reads } = this.#connection;
    const tickets = ticketsOf(nodes.chain.genesisHash, this.#order);
    const joined = await reads.join(this.#from, tickets, this.#deadline, alone, this.#signal);
    if ("own" in joined) return joined.own;
    if (joined.shared) throw new OtherNonce(this.#name, undefined, joined.shared);
    return alone();
  }

  /** Sends a transaction until an answer decides, and updates `stored.mayBeAccepted`. */
  async #deliver(stored: Stored): Promise<Result> {
    await this.#entry.index(stored.signed);

    const delivery = new Delivery(stored.signed, {
      nodes: this.#connection.nodes,
      deadline: this.#deadline,
      signal: this.#signal,
      delay: this.#delay,
      choseNonce: stored.choseNonce,
      mayBeAccepted: stored.mayBeAccepted,
      hasOtherName: (id) => this.#entry.hasOtherName(id),
      feeIsOutdated: () => this.#feeIsOutdated(stored.signed),
      answered: () => this.#endTurn(),
    });
    const result = await delivery.run();
    stored.mayBeAccepted = delivery.mayBeAccepted;
    if (delivery.mayHaveSubmitted) this.#mayHavePaid = true;
    return result;
  }

  /** The states "new" and "failed": stores a transaction with a nonce that this call chooses. */
  async #signNew(failed: Signed | undefined, expired = false): Promise<Stored> {
    this.#mayHavePaid = true;
    await this.#takeTurn();
    const other = await this.#readSuccessor(failed);
    if (other) return storedByOthers(other);

    let signed: Signed | undefined;
    try {
      const account = await this.#accountThatCanPay((minFee) => minFee).catch(async (error: unknown) => {
        await this.#checkOtherPaths(failed); // this very payment may have taken the balance
        throw error;
      });
      // Its nonce was used after it expired, perhaps by an equal payment: the outcome has to be asked for again.
      if (failed && expired && account.nonce >= failed.body.nonce) return storedByOthers(failed);

      await this.#checkOtherPaths(failed);
      if (account.height === 0 && !hasTickets(account)) warnBeforeFirstBlock(this.#name);

      signed = await this.#sign({
        ...fieldsOf(this.#contents),
        nonce: chooseNonce(account, failed),
        fee: String(this.#minFee(account)),
        validUntil: validUntil(account),
      });
      await this.#entry.write(signed, failed);
    } catch (error) {
      // Another caller may have paid meanwhile, for example with the balance that is now missing.
      const found = await this.#readSuccessor(failed);
      if (!found) throw error;
      if (found.id === signed?.id) throw notDurable(this.#name, error);
      return storedByOthers(found);
    }

    const found = await this.#readSuccessor(failed);
    if (!found) throw badOutbox(this.#name);
    return found.id === signed.id ? { signed: found, choseNonce: true, mayBeAccepted: false } : storedByOthers(found);
  }

  /** Throws `OtherNonce` or `OtherName` if the payment must not get a new ordinary nonce. */
  async #checkOtherPaths(failed: Signed | undefined): Promise<void> {
    if (this.#lastAccount && hasTickets(this.#lastAccount)) {
      const isImplied = !failed && fitsTicket(this.#order) && (await this.#entry.impliesTickets());
      const needsTicket = isImplied || (await this.#ticketIsTaken());
      if (needsTicket) throw new OtherNonce(this.#name, failed);
    }
    await this.#entry.checkVisible();
  }

  async #ticketIsTaken(): Promise<boolean> {
    const { nodes, inFlight } = this.#connection;
    if (inFlight.has(this.#order.want)) return true; // no node may show it yet

    try {
      const ask = nodes.asker(this.#deadline, this.#signal);
      return isTaken(await readDecidingTicket(ask, nodes.chain.genesisHash, this.#order));
    } catch (error) {
      throw unknownOutcome(this.#name, `its tickets cannot be read: ${reason(error)}`, error);
    }
  }

  /** Replaces a transaction with one that differs only in its fee. At most one of the two can become final. */
  async #raiseFee(stored: Stored): Promise<Stored> {
    const old = stored.signed;
    await this.#takeTurn();
    const other = await this.#readSuccessor(old);
    if (other) return storedByOthers(other);

    let account: Account;
    try {
      account = await this.#accountThatCanPay((minFee) => raisedFee(old.body.fee, minFee));
    } catch (error) {
      return this.#giveUp(stored, error);
    }

    let signed: Signed;
    try {
      signed = await this.#sign({ ...old.request.tx, fee: String(raisedFee(old.body.fee, this.#minFee(account))) });
      await this.#entry.write(signed, old);
    } catch (error) {
      throw unknownOutcome(this.#name, `its fee could not be raised: ${reason(error)}`, error);
    }

    const found = await this.#readSuccessor(old);
    if (!found) throw unknownOutcome(this.#name, "the outbox did not keep it with a higher fee");
    return found.id === signed.id ? { ...stored, signed: found, choseNonce: false } : storedByOthers(found);
  }

  /** Throws "refused" or "unknown", unless another caller has stored a transaction that can be sent instead. */
  async #giveUp(stored: Stored, error: unknown): Promise<Stored> {
    const other = await this.#readSuccessor(stored.signed);
    if (other) return storedByOthers(other);

    if (stored.mayBeAccepted) throw unknownOutcome(this.#name, reason(error), error);
    throw error;
  }

  /** Throws "unknown", unless another caller has signed the payment again: the equal payment may be that one. */
  async #afterEqualPayment(stored: Stored, by: string): Promise<Stored> {
    const successor = await this.#readSuccessor(stored.signed);
    if (!successor) throw ambiguous(this.#name, by);
    return storedByOthers(successor);
  }

  /** Reads the outbox, and refuses a name that belongs to a different payment. */
  async #read(): Promise<Signed | undefined> {
    const signed = await this.#entry.read();
    if (!signed) return undefined;
    if (isTicket(signed.body.nonce)) throw new OtherNonce(this.#name);

    const { from, to, amount } = signed.body;
    if (from !== this.#from || !equalContents(signed.body, this.#contents)) {
      const other = `another payment, of ${amount} base units from ${from} to ${to}`;
      throw new PosnetError("other_payment", `"${this.#name}" was given to ${other}: choose another name`);
    }
    return signed;
  }

  /** Returns the stored transaction, unless the outbox still holds `previous`. */
  async #readSuccessor(previous: Signed | undefined): Promise<Signed | undefined> {
    const signed = await this.#read();
    if (previous && !signed) throw unknownOutcome(this.#name, "it has disappeared from the outbox");
    return signed?.id === previous?.id ? undefined : signed;
  }

  async #takeTurn(): Promise<void> {
    try {
      this.#endTurn = await this.#connection.turns.take(this.#from, this.#deadline);
    } catch (error) {
      throw unknownOutcome(this.#name, "earlier payments of the account are still being sent", error);
    }
  }

  /** Reads the sender's account from a node that shows enough balance for the amount and the fee. */
  async #accountThatCanPay(feeFor: (minFee: bigint) => bigint): Promise<Account> {
    const refuse = (account: Account): PosnetError | undefined => {
      this.#lastAccount = account;
      const cost = this.#contents.amount + feeFor(this.#minFee(account));
      if (account.balance >= cost) return undefined;

      const message = `${this.#from} has ${pos(account.balance)} POS, but the payment and its fee need ${pos(cost)} POS`;
      return new PosnetError("insufficient_balance", message);
    };

    const request = { ...accountQuestion(this.#from), deadline: this.#deadline, signal: this.#signal, refuse };
    return (await this.#connection.nodes.ask(request)).answer;
  }

  async #feeIsOutdated(signed: Signed): Promise<boolean> {
    try {
      const answer = await this.#connection.nodes.asker(this.#deadline, this.#signal)(accountQuestion(this.#from));
      return this.#minFee(answer) > signed.body.fee;
    } catch {
      return false; // the refusal then counts like any other
    }
  }

  #minFee(account: Account): bigint {
    const approvals = needsApproval(this.#contents, this.#signer.address.toLowerCase()) ? 1 : 0;
    return BigInt(account.minFee ?? this.#connection.genesisFee) * weightOf(this.#contents, approvals);
  }

  #sign(tx: Signed["request"]["tx"]): Promise<Signed> {
    return sign(this.#signer, this.#connection.nodes.chain.genesisHash, tx, this.#deadline);
  }
}

/** With a ticket, a transfer to its sender is a cancellation, and names with unpaired surrogates can collide. */
function fitsTicket({ name, want }: Order): boolean {
  return !cancelsTicket(want) && !/\p{Cs}/u.test(name);
}

/** An earlier or concurrent call may have sent what it stored. */
function storedByOthers(signed: Signed): Stored {
  return { signed, choseNonce: false, mayBeAccepted: true };
}

/** The nonce of an expired transaction is used again, because the account's later transactions wait for it. */
function chooseNonce(account: Account, failed: Signed | undefined): number {
  const previous = Number(failed?.body.nonce ?? 0);
  return previous > account.nonce ? Math.min(previous, account.nextNonce) : account.nextNonce;
}

export function checkName(name: string): void {
  if (typeof name !== "string" || name.trim() === "") {
    throw new TypeError('give the payment a name of its own in `once`, such as "order-4711"');
  }
  if (name.startsWith(indexPrefix)) {
    throw new TypeError(`names that begin with "${indexPrefix}" are reserved: choose another name`);
  }
}

export function contentsOf({ to, amount, memo }: Payment): Contents {
  const value = units(amount);
  if (value === 0n) throw new RangeError("the amount is 0: pay at least 0.000001 POS");

  return { kind: "transfer", to: asAddress("to", to), amount: value, memo: asMemo(memo) };
}

function ambiguous(name: string, by: string): PosnetError {
  const fact = `the equal payment ${by} used its nonce, and may have been sent in its place`;
  const advice = "if that was a separate payment, pay again under a new name";
  return new PosnetError("not_known", `it is not known whether "${name}" is paid: ${fact}; ${advice}`);
}

/** A value that is visible after a failed write can still be lost in a crash, so this call does not send it. */
function notDurable(name: string, cause: unknown): PosnetError {
  return unknownOutcome(name, `the outbox failed while storing it: ${reason(cause)}`, cause);
}

function badOutbox(name: string): PosnetError {
  const message = `after outbox.put, outbox.get("${name}") does not give what was put: nothing was sent`;
  return new PosnetError("bad_outbox", message);
}
