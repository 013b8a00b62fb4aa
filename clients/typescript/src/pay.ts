// Pays and cancels what one key signs alone.
import { addressOfSigner } from "./arguments.js";
import { Delay } from "./delay.js";
import { hasCode, OtherName, OtherNonce, PosnetError, reason, unknownOutcome } from "./errors.js";
import { aliasOrder } from "./name-state.js";
import { checkOutbox } from "./options.js";
import { cancellationOrder, type Deal, dealOrder, type Name, type Order, paymentOrder, renamed } from "./order.js";
import { Entry, type Outbox } from "./outbox.js";
import type { Paid } from "./outcome.js";
import { paymentsOf } from "./parts.js";
import type { Connection, Payment } from "./payment.js";
import { AbortableSigner, type Signed, type Signer } from "./signed.js";
import { followNonce } from "./stored-nonce.js";
import { TicketCall } from "./ticket-call.js";
import { isTicket } from "./ticket.js";
import { unlessAborted } from "./time.js";
import { warnOfAlias } from "./warnings.js";

/** How often a call changes its name or its kind of nonce. More takes an outbox that contradicts itself. */
const mostChanges = 5;

/** The account or the key does not suffice, so that repeating a cancellation cannot help. */
const lastingRefusals = ["insufficient_balance", "not_agreed", "wrong_signature"];

/** What a call has from its caller, besides the order. */
interface Caller {
  signer: Signer;
  outbox: Outbox | undefined;
  signal: AbortSignal | undefined;
  /** Collects what the error tells the caller about a pending transaction. */
  delay: Delay;
}

export async function pay(connection: Connection, signer: Signer, payment: Payment, outbox?: Outbox): Promise<Paid> {
  const key = addressOfSigner(signer);
  const order = paymentOrder(connection.nodes.chain.genesisHash, payment.for ?? key, payment);
  const caller = callerOf(connection, signer, outbox);

  return abortable(connection, caller, order, () => payOrder(connection, caller, order));
}

export async function payDeal(connection: Connection, signer: Signer, deal: Deal, outbox?: Outbox): Promise<Paid> {
  const key = addressOfSigner(signer);
  const order = dealOrder(connection.nodes.chain.genesisHash, deal.for ?? key, deal);
  const caller = callerOf(connection, signer, outbox);

  const foreign = paymentsOf(order.want).find(({ from }) => from !== order.want.from);
  if (foreign) throw new TypeError(`the deal needs the approval of ${foreign.from}: use propose`);
  return abortable(connection, caller, order, () => payOrder(connection, caller, order));
}

export async function cancel(connection: Connection, signer: Signer, name: Name, outbox?: Outbox): Promise<void> {
  const key = addressOfSigner(signer);
  const order = cancellationOrder(connection.nodes.chain.genesisHash, name.for ?? key, name);
  const caller = callerOf(connection, signer, outbox);
  const stops = await storedWithTicket(connection, order, caller.outbox);
  const deadline = Date.now() + connection.timeout;
  await cancelTicket(connection, caller, order, stops);

  // The chain then refuses the name even from a program that reads only one of its tickets.
  for (const each of [order.name, ...order.aliases]) {
    const alone = aliasOrder(connection.nodes.chain.genesisHash, order, each);
    try {
      await cancelTicket({ ...connection, timeout: deadline - Date.now() }, caller, alone);
    } catch (error) {
      if (hasCode(error, "already_paid")) throw error;
      if (hasCode(error, ...lastingRefusals)) continue;
      throw unknownOutcome(order.name, `its cancellation is not complete: ${reason(error)}`, error);
    }
  }
}

/** Uses up the ticket that decides for an order. */
async function cancelTicket(connection: Connection, caller: Caller, order: Order, stops?: Signed): Promise<void> {
  const { signer, signal, delay } = caller;
  const call = new TicketCall({ ...connection, signal }, order, { signer, stops }, delay);
  try {
    await abortable(connection, caller, order, () => call.run());
  } catch (cause) {
    if (hasCode(cause, "other_payment")) {
      throw new PosnetError("already_paid", cause.message, { cause });
    }
    if (!hasCode(cause, "cancelled")) throw cause;
  }
}

/** Returns what an outbox holds for a name. It refuses an ordinary nonce, on which the ticket has no effect. */
export async function storedWithTicket(
  { nodes, timeout }: Connection,
  { name }: Order,
  outbox: Outbox | undefined,
): Promise<Signed | undefined> {
  if (!outbox) return undefined;

  const entry = new Entry(outbox, name, nodes.chain.genesisHash, Date.now() + timeout);
  const stored = (await entry.read()) ?? (await entry.readVisible());
  if (stored && !isTicket(stored.body.nonce)) {
    const advice = `repeat \`pay\` until it ends, or use 'posnet tx cancel ${stored.id}'`;
    throw new PosnetError("no_ticket", `the outbox holds "${name}" without a ticket: ${advice}`);
  }
  return stored;
}

/** Pays with the name's ticket, unless the outbox holds the payment under another spelling or with an ordinary nonce. */
async function payOrder(connection: Connection, { signer, outbox, signal, delay }: Caller, order: Order): Promise<Paid> {
  const { genesisHash } = connection.nodes.chain;
  const deadline = Date.now() + connection.timeout;
  const rest = (): Connection => ({ ...connection, signal, timeout: deadline - Date.now() });
  let withNonce: Signed | undefined;

  const run = async (): Promise<Paid> => {
    if (withNonce) {
      const paid = await followNonce(rest(), order, new Entry(outbox!, order.name, genesisHash, deadline), withNonce, delay);
      if (paid) return paid;
    }
    return new TicketCall(rest(), order, { signer, outbox, replaces: withNonce }, delay).run();
  };

  for (let changes = 0; ; changes++) {
    try {
      const paid = await run();
      if (order.name !== order.label) await warnOfAlias(rest(), order.label, order.name, paid);
      return paid;
    } catch (error) {
      if (changes === mostChanges) throw error;

      if (error instanceof OtherName) {
        order = renamed(genesisHash, order, error.storedAs);
        withNonce = undefined;
      } else if (error instanceof OtherNonce) {
        withNonce = error.stored;
      } else {
        throw error;
      }
    }
  }
}

function callerOf(connection: Connection, signer: Signer, given: Outbox | undefined): Caller {
  checkOutbox(given);
  const outbox = given || connection.outbox;
  const { signal } = connection;

  return { signer: new AbortableSigner(signer, signal), outbox, signal, delay: new Delay() };
}

/** After an abort nothing more is signed or sent, but what was sent may still become final. */
export async function abortable(
  { nodes }: Connection,
  { signal, delay }: Pick<Caller, "signal" | "delay">,
  { label }: Order,
  call: () => Promise<Paid>,
): Promise<Paid> {
  try {
    return await unlessAborted(signal, call);
  } catch (error) {
    nodes.probes.endIfAborted(signal);
    throw delay.explain(signal?.aborted ? unknownOutcome(label, "the call was aborted", error) : error);
  }
}
