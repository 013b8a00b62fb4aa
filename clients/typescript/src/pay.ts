// Pays and cancels what one key signs alone, and continues what an earlier release has stored in an outbox.
import { addressOfSigner } from "./arguments.js";
import { conflict } from "./conflict.js";
import { Delay } from "./delay.js";
import { InvoicePaidError, unknownOutcome } from "./errors.js";
import { fieldOf } from "./name-field.js";
import { checkOutbox } from "./options.js";
import { cancellationOrder, type Deal, dealOrder, type Name, type Order, paymentOrder, signedOrder } from "./order.js";
import { Entry, type Outbox } from "./outbox.js";
import type { Paid } from "./outcome.js";
import { paymentsOf, samePayments } from "./parts.js";
import type { Connection, Payment } from "./payment.js";
import { AbortableSigner, type Signed, type Signer } from "./signed.js";
import { noTicket, settleNonce } from "./stored-nonce.js";
import { type Source, TicketCall } from "./ticket-call.js";
import { isTicket } from "./ticket.js";
import { unlessAborted } from "./time.js";

export function pay(connection: Connection, signer: Signer, payment: Payment, outbox?: Outbox): Promise<Paid> {
  const key = addressOfSigner(signer);
  return perform(connection, signer, paymentOrder(connection.nodes.chain.genesisHash, payment.for ?? key, payment), outbox);
}

export function payDeal(connection: Connection, signer: Signer, deal: Deal, outbox?: Outbox): Promise<Paid> {
  const key = addressOfSigner(signer);
  const order = dealOrder(connection.nodes.chain.genesisHash, deal.for ?? key, deal);

  const foreign = paymentsOf(order.want).find(({ from }) => from !== order.want.from);
  if (foreign) throw new TypeError(`the deal needs the approval of ${foreign.from}: use propose`);
  return perform(connection, signer, order, outbox);
}

export async function cancel(connection: Connection, signer: Signer, name: Name, outbox?: Outbox): Promise<void> {
  const key = addressOfSigner(signer);
  await perform(connection, signer, cancellationOrder(connection.nodes.chain.genesisHash, name.for ?? key, name), outbox);
}

function perform(connection: Connection, key: Signer, order: Order, given: Outbox | undefined): Promise<Paid> {
  checkOutbox(given);
  const outbox = given || connection.outbox;
  const signer = connection.signal ? new AbortableSigner(key, connection.signal) : key;

  return abortable(connection, order, async (deadline, delay) => {
    const run = (each: Order, source: Source) => new TicketCall(connection, each, { ...source, signer }, deadline, delay).run();
    if (!outbox) return run(order, { hasBegun: false });

    const entry = new Entry(outbox, order.name, connection.nodes.chain.genesisHash, deadline);
    const [continued, source] = await continuation(connection, order, entry, deadline, delay);
    return run(continued, source).catch((error: Error) => {
      // Only the field can say `again`. The stored transaction has the same ticket, so at most one of the two is paid.
      const isRefused = source.held && (error instanceof InvoicePaidError || error.cause instanceof InvoicePaidError);
      if (isRefused && fieldOf(order.want)!.again.length > 0) return run(order, { hasBegun: true });
      throw error;
    });
  });
}

/** How an order continues what the outbox holds for its name. */
async function continuation(connection: Connection, order: Order, entry: Entry, deadline: number, delay: Delay): Promise<[Order, Source]> {
  const { nodes, inFlight, signal } = connection;
  const { name, want, cancels, assets } = order;
  const blocked = (error: unknown): [Order, Source] => {
    return [order, { hasBegun: true, settleOutbox: async ({ own }) => (own.usedBy?.tag ? undefined : Promise.reject(error)) }];
  };

  let read: Signed | undefined;
  try {
    read = await entry.read();
  } catch (error) {
    return blocked(error);
  }
  if (!read) return [order, { hasBegun: false }];

  const stored = read;
  if (!isTicket(stored.body.nonce)) {
    return [order, { hasBegun: true, settleOutbox: (state) => settleNonce({ connection, entry, stored, deadline, delay }, order, state) }];
  }
  if (stored.body.nonce !== want.nonce) return blocked(unknownOutcome(name, "the outbox has the ticket of another name"));

  inFlight.add(stored.body);
  if (cancels) return [order, { hasBegun: true }];
  if (samePayments(stored.body, want)) {
    return [{ ...signedOrder(nodes.chain.genesisHash, stored.body, name), cancels, assets }, { hasBegun: true, held: stored }];
  }

  const check = async (): Promise<void> => {
    throw await conflict(nodes.asker(deadline, signal), name, stored.body, want, `the outbox holds transaction ${stored.id}`);
  };
  return [order, { hasBegun: true, check }];
}

/** Returns what the connection's outbox holds for a name. It refuses an ordinary nonce, on which the ticket has no effect. */
export async function storedWithTicket({ nodes, timeout, outbox }: Connection, name: string): Promise<Signed | undefined> {
  const stored = outbox && (await new Entry(outbox, name, nodes.chain.genesisHash, Date.now() + timeout).read());
  if (stored && !isTicket(stored.body.nonce)) throw noTicket(name, stored);
  return stored;
}

/** Runs a call within its time. After an abort nothing more is signed or sent, but what was sent may still become final. */
export async function abortable(
  { nodes, timeout, signal }: Connection,
  { name }: Order,
  call: (deadline: number, delay: Delay) => Promise<Paid>,
): Promise<Paid> {
  const delay = new Delay();
  try {
    return await unlessAborted(signal, () => call(Date.now() + timeout, delay));
  } catch (error) {
    nodes.probes.endIfAborted(signal);
    throw delay.explain(signal?.aborted ? unknownOutcome(name, "the call was aborted", error) : error);
  }
}
