// One call that pays, sends or cancels with a ticket. The rules are in "Pay once with a ticket" in docs/api.md.
// All its transactions have the same ticket, so signing again is always safe. What needs care is the report.
import { pos } from "./amount.js";
import { type Account, accountQuestion } from "./answers.js";
import { assetQuestion } from "./asset.js";
import { Delivery, type Sendable } from "./delivery.js";
import { hasCode, noTickets, OtherNonce, PosnetError, reason, unknownOutcome } from "./errors.js";
import { hasExpired } from "./in-flight.js";
import { pauseAfter, type Request } from "./nodes.js";
import { feeRate, type Order } from "./order.js";
import { Entry, type Outbox } from "./outbox.js";
import { type Paid, raisedFee } from "./outcome.js";
import { paymentsOf, samePayments, weightOf } from "./parts.js";
import type { Connection } from "./payment.js";
import { needsApproval, sign, type Signed, type Signer } from "./signed.js";
import { cancelsTicket, isTicket, type Ticket, ticketQuestion, type UsedBy } from "./ticket.js";
import { type Body, fieldsOf, idOf, validUntil } from "./transaction.js";

/** After how many rounds a call pauses between them. */
const quickRounds = 2;

/** Where the transaction comes from. That of an approval file cannot be signed again. */
export type Source = { signer: Signer; outbox?: Outbox | undefined } | { file: Sendable };

/** The transaction to send, and what this call knows about it. */
interface Held {
  tx: Sendable;
  /** Whether a node may have accepted it, or a version of it with a lower fee. */
  mayBeAccepted: boolean;
  expired?: boolean;
  /** Why its last delivery ended without an outcome. */
  error?: Error;
}

type State = Ticket & { account: Account };

export class TicketCall {
  readonly #connection: Connection;
  readonly #order: Order;
  readonly #deadline: number;
  readonly #signer: Signer | undefined;
  readonly #entry: Entry | undefined;
  #held: Held | undefined;
  /** The held transaction as an outbox has it, unless it comes from a file. */
  #stored: Signed | undefined;
  #hasSigned = false;

  constructor(connection: Connection, order: Order, source: Source) {
    this.#connection = connection;
    this.#order = order;
    this.#deadline = Date.now() + connection.timeout;

    if ("file" in source) {
      this.#held = { tx: source.file, mayBeAccepted: false };
      return;
    }
    const { genesisHash } = connection.nodes.chain;
    this.#signer = source.signer;
    this.#entry = source.outbox && new Entry(source.outbox, order.name, genesisHash, this.#deadline);
  }

  /** Each round reads the ticket first, so that no refusal is reported for a payment that another machine has made. */
  async run(): Promise<Paid> {
    for (let round = 0; ; round++) {
      await this.#load();
      const state = await this.#read();
      if (state.usedBy) return this.#conclude(state.usedBy);

      const usedBy = await this.#deliver(await this.#prepare(state));
      if (usedBy) return this.#conclude(usedBy);

      const hasTime = round < quickRounds || (await pauseAfter(round - quickRounds, this.#deadline));
      if (!hasTime) throw this.#unknown("it is not final yet");
    }
  }

  /** Holds the transaction that the outbox has for the name, if there is one. */
  async #load(): Promise<void> {
    if (!this.#entry) return;

    const found = await this.#entry.read();
    if (found?.text === this.#stored?.text) return;
    if (!found) throw this.#unknown("it has disappeared from the outbox");
    if (!isTicket(found.body.nonce)) throw new OtherNonce(this.#order.name);
    if (found.body.nonce !== this.#order.want.nonce) throw this.#unknown("the outbox has the ticket of another name");

    this.#stored = found;
    this.#held = { tx: found, mayBeAccepted: true };
  }

  /** Reads the account, and then the ticket: a balance that is too low may be the result of this very payment. */
  async #read(): Promise<State> {
    const { want } = this.#order;
    const { inFlight } = this.#connection;
    try {
      const account = await this.#account();
      if (!hasTickets(account)) return { account, height: account.height };

      const ticket = await this.#ask(ticketQuestion(want));
      inFlight.drop(want, (until) => hasExpired(account, until));
      if (ticket.pending) inFlight.add(ticket.pending);
      return { ...ticket, account };
    } catch (error) {
      throw this.#unknown(error);
    }
  }

  /** Reads the sender's account, if possible from a node that shows enough balance. */
  async #account(): Promise<Account> {
    let last: Account | undefined;
    const refuse = (account: Account): PosnetError | undefined => {
      last = account;
      return this.#held ? undefined : this.#lackOfFunds(account, this.#leastFee(account, undefined));
    };

    try {
      return await this.#ask({ ...accountQuestion(this.#order.want.from), refuse });
    } catch (error) {
      if (!last) throw error;
      return last;
    }
  }

  /** Returns a transaction that is worth sending while the ticket is unused. */
  async #prepare(state: State): Promise<Held> {
    if (!hasTickets(state.account)) throw this.#failure(noTickets());
    const isPending = state.pending !== undefined && samePayments(state.pending, this.#order.want);
    this.#checkHeld(isPending);

    try {
      const next = await this.#next(state);
      if (next) await this.#signAndStore(next);
    } catch (error) {
      await this.#load(); // another call may send what the outbox holds now
      throw this.#failure(error);
    }

    await this.#load(); // another call may have stored its transaction first
    this.#checkHeld(isPending);
    const held = this.#held!;

    // A pool holds one transaction for a ticket. If another machine's makes the same payments, the call waits.
    if (held.error && !isPending) throw this.#failure(held.error);
    return held;
  }

  /** Refuses a name that the outbox holds for another payment. */
  #checkHeld(isPending: boolean): void {
    const { name, want } = this.#order;
    if (!this.#held || samePayments(this.#held.tx.body, want)) return;

    if (isPending) throw this.#unknown("it is pending, but the outbox holds its name for another payment");
    throw new PosnetError("other_payment", `"${name}" was given to another payment: choose another name`);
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

    for (const asset of this.#order.assets) await this.#ask(assetQuestion(asset));
    const lack = this.#lackOfFunds(account, fee);
    if (lack) throw lack;
    return { ...this.#order.want, fee, validUntil: BigInt(validUntil(account)) };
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
    await this.#entry?.write(signed, this.#stored);

    this.#stored = signed;
    this.#held = { tx: signed, mayBeAccepted: this.#heldMayHappen };
  }

  /** Sends a transaction until an answer decides, and returns the ticket's record if it is used. */
  async #deliver(held: Held): Promise<UsedBy | undefined> {
    const { nodes, inFlight } = this.#connection;
    const { body } = held.tx;
    const delivery = new Delivery(held.tx, {
      nodes,
      deadline: this.#deadline,
      choseNonce: false,
      mayBeAccepted: held.mayBeAccepted,
      hasOtherName: async () => false,
      feeIsOutdated: () => this.#account().then((account) => this.#isBelowMinimum(account), () => false),
      answered: () => {},
    });

    const result = await delivery.run();
    held.mayBeAccepted = delivery.mayBeAccepted;
    if (held.mayBeAccepted) inFlight.add(body);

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

  /** Reports the result of a used ticket. */
  async #conclude(usedBy: UsedBy): Promise<Paid> {
    const { name, want } = this.#order;
    const { id, height } = usedBy;
    this.#connection.inFlight.drop(want, () => true);

    const fact = `transaction ${id} in block ${height} has used its ticket`;
    const body = usedBy.body ?? (await this.#find(id));
    if (!body) throw this.#unknown(`${fact}, and no node that was asked shows what it paid`);

    if (samePayments(want, body)) return { id, height };
    if (cancelsTicket(body)) throw new PosnetError("cancelled", `"${name}" was cancelled by transaction ${id}`);
    throw new PosnetError("other_payment", `"${name}" was given to another payment: ${fact}`);
  }

  /** Looks for the transaction that has used the ticket, after one node did not show it. */
  async #find(id: string): Promise<Body | undefined> {
    const held = this.#held?.tx.body;
    if (held && idOf(held) === id) return held;

    const refuse = ({ usedBy }: Ticket): PosnetError | undefined =>
      usedBy?.body && usedBy.id === id ? undefined : this.#unknown("its block is pruned");
    const ticket = await this.#ask({ ...ticketQuestion(this.#order.want), refuse }).catch(() => undefined);
    return ticket?.usedBy?.body;
  }

  /** An error is a refusal only if no transaction with the ticket is known that may still become final. */
  #failure(cause: unknown): unknown {
    const mayHappen = this.#heldMayHappen || this.#connection.inFlight.has(this.#order.want);
    return mayHappen ? this.#unknown(cause) : cause;
  }

  get #heldMayHappen(): boolean {
    return this.#held !== undefined && this.#held.mayBeAccepted && !this.#held.expired;
  }

  get #key(): string {
    return this.#signer?.address.toLowerCase() ?? "";
  }

  #isBelowMinimum(account: Account): boolean {
    if (!this.#stored) return false;

    const { body, request } = this.#stored;
    return body.fee < this.#minFee(account) * weightOf(body, request.approvals?.length ?? 0);
  }

  /** The fee of a transaction that this call signs now. */
  #leastFee(account: Account, pending: Body | undefined): bigint {
    const { want } = this.#order;
    const weight = weightOf(want, needsApproval(want, this.#key) ? 1 : 0);
    return feeRate(this.#order, this.#minFee(account), pending) * weight;
  }

  #minFee(account: Account): bigint {
    return BigInt(account.minFee ?? this.#connection.genesisFee);
  }

  #lackOfFunds({ address, balance }: Account, fee: bigint): PosnetError | undefined {
    const spent = paymentsOf(this.#order.want).filter(({ from, asset }) => from === address && asset === 0n);
    const cost = spent.reduce((sum, { amount }) => sum + amount, fee);
    if (balance >= cost) return undefined;

    const message = `${address} has ${pos(balance)} POS, but the payment and its fee need ${pos(cost)} POS`;
    return new PosnetError("insufficient_balance", message);
  }

  async #ask<T>(request: Omit<Request<T>, "deadline">): Promise<T> {
    return (await this.#connection.nodes.ask({ ...request, deadline: this.#deadline })).answer;
  }

  #unknown(cause: unknown): PosnetError {
    return unknownOutcome(this.#order.name, reason(cause), cause instanceof Error ? cause : undefined);
  }
}

export function hasTickets({ protocol = 1 }: Account): boolean {
  return protocol >= 3;
}
