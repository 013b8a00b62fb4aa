// Chooses between an ordinary nonce and a ticket for what one key signs alone.
import { hasCode, OtherNonce, PosnetError } from "./errors.js";
import { cancellationOrder, type Deal, dealOrder, type Name, normalised, type Order, paymentOrder } from "./order.js";
import { Entry, type Outbox } from "./outbox.js";
import type { Paid } from "./outcome.js";
import { paymentsOf } from "./parts.js";
import { type Connection, type Payment, PaymentCall } from "./payment.js";
import type { Signer } from "./signed.js";
import { TicketCall } from "./ticket-call.js";
import { isTicket } from "./ticket.js";

export async function pay(connection: Connection, signer: Signer, payment: Payment, outbox?: Outbox): Promise<Paid> {
  const key = normalised(signer.address);
  const order = paymentOrder(connection.nodes.chain.genesisHash, payment.for ?? key, payment);

  const withTicket = payment.ticket || order.want.kind === "deal" || order.want.from !== key;
  return payOrder(connection, signer, order, outbox, withTicket);
}

export async function payDeal(connection: Connection, signer: Signer, deal: Deal, outbox?: Outbox): Promise<Paid> {
  const key = normalised(signer.address);
  const order = dealOrder(connection.nodes.chain.genesisHash, deal.for ?? key, deal);

  const foreign = paymentsOf(order.want).find(({ from }) => from !== order.want.from);
  if (foreign) throw new TypeError(`the deal needs the approval of ${foreign.from}: use propose`);
  return payOrder(connection, signer, order, outbox, true);
}

export async function cancel(connection: Connection, signer: Signer, name: Name, outbox?: Outbox): Promise<void> {
  const { genesisHash } = connection.nodes.chain;
  const order = cancellationOrder(genesisHash, name.for ?? signer.address, name.once);

  const entry = outbox && new Entry(outbox, order.name, genesisHash, Date.now() + connection.timeout);
  const stored = await entry?.read();
  if (stored && !isTicket(stored.body.nonce)) {
    const advice = `use 'posnet tx cancel ${stored.id}'`;
    throw new PosnetError("no_ticket", `the outbox holds "${order.name}" without a ticket: ${advice}`);
  }

  try {
    await new TicketCall(connection, order, { signer }).run();
  } catch (cause) {
    if (hasCode(cause, "other_payment")) {
      throw new PosnetError("already_paid", `it is too late to cancel: ${cause.message}`, { cause });
    }
    if (!hasCode(cause, "cancelled")) throw cause;
  }
}

/** Pays with the kind of nonce that is asked for, unless the outbox holds the name with the other kind. */
async function payOrder(
  connection: Connection,
  signer: Signer,
  order: Order,
  outbox: Outbox | undefined,
  withTicket: boolean,
): Promise<Paid> {
  const run = (ticket: boolean): Promise<Paid> => {
    if (ticket) return new TicketCall(connection, order, { signer, outbox }).run();
    if (!outbox) throw new TypeError("a payment needs an outbox, or `ticket: true`");
    if (order.want.kind !== "transfer") {
      throw new PosnetError("other_payment", `"${order.name}" was given to a transfer of POS: choose another name`);
    }
    return new PaymentCall(connection, signer, order, outbox).run();
  };

  try {
    return await run(withTicket);
  } catch (error) {
    if (!(error instanceof OtherNonce)) throw error;
    return run(!withTicket);
  }
}
