// What has become of a name on the chain, from its own ticket and those of its aliases.
import type { Ask } from "./agreement.js";
import { type Account, accountQuestion } from "./answers.js";
import { noTickets, PosnetError, reason } from "./errors.js";
import { hasExpired, type InFlight } from "./in-flight.js";
import { visibleName } from "./names.js";
import { type Order, renamed } from "./order.js";
import { mostParts, paymentsOf } from "./parts.js";
import type { Shown } from "./shared-reads.js";
import { cancelsTicket, hasTickets, type Ticket, ticketQuestion } from "./ticket.js";
import { type Body, idOf } from "./transaction.js";

/** A ticket, and the order under the name that gives it. */
export interface NamedTicket extends Ticket {
  order: Order;
}

/** What `Network.lookup` has found. */
export interface NameStatus {
  /**
   * `pending` includes a transaction that this connection has sent, and that can still become final. `unused` says
   * nothing about one that another connection has sent, or about a payment without a ticket. `partly paid` is a run
   * whose last paid deal is full, so that more rows may be owed.
   */
  status: "unused" | "pending" | "partly paid" | "paid" | "cancelled" | "unknown";
  /** The name whose ticket is used or pending. For the run "suppliers", it is that of its first deal, "suppliers#1". */
  name?: string;
  /** Of the transaction with that ticket. */
  id?: string;
  /** Of its block, if it is final. */
  height?: number;
  /** Why the status is `unknown`, for people. */
  reason?: string;
}

export function isTaken({ usedBy, pending }: Ticket): boolean {
  return usedBy !== undefined || pending !== undefined;
}

export function isCancelled({ usedBy }: Ticket): boolean {
  return usedBy?.body !== undefined && cancelsTicket(usedBy.body);
}

/** The order's own ticket, and then those of its aliases. */
export async function readEveryTicket(ask: Ask, genesisHash: string, order: Order): Promise<NamedTicket[]> {
  const [own, aliases] = await Promise.all([readTicket(ask, order), readAliases(ask, genesisHash, order)]);
  return [own, ...aliases];
}

/** The ticket that decides for an order: its own, unless that is free and the ticket of an alias is taken. */
export async function readDecidingTicket(
  ask: Ask,
  genesisHash: string,
  order: Order,
  shown?: Shown,
): Promise<NamedTicket> {
  const own = await readTicket(ask, order, shown);
  if (isTaken(own)) return own;

  const aliases = await readAliases(ask, genesisHash, order, shown);
  return aliases.find(({ usedBy }) => usedBy) ?? aliases.find(({ pending }) => pending) ?? own;
}

/**
 * The cancellation of the visible name, if that replaces the order of a deciding ticket: it stops both spellings.
 * `stored` is the transaction in the outbox.
 */
export function visibleCancellation(genesisHash: string, ticket: NamedTicket, stored?: Body): Order | undefined {
  const { order } = ticket;
  const visible = visibleName(order.name);
  const isAlias = order.aliases.includes(visible);
  const isStored = stored?.nonce === order.want.nonce;
  if (!order.cancels || !isAlias || isStored || isTaken(ticket)) return undefined;

  return aliasOrder(genesisHash, order, visible);
}

/**
 * Whether the ticket of an alias is only cancelled, which is no reason to refuse the file of another cancellation: the
 * chain would still accept a payment with that file's ticket.
 */
export function leavesOpen(ticket: NamedTicket, order: Order): boolean {
  return order.cancels === true && ticket.order !== order && isCancelled(ticket);
}

/** Looks at all nodes for the transaction that has used a ticket, unless the record shows it. */
export async function findUsedBy(ask: Ask, { order, usedBy }: Omit<NamedTicket, "height">): Promise<Body | undefined> {
  if (usedBy?.body) return usedBy.body;

  const refuse = (ticket: Ticket): PosnetError | undefined => {
    const isShown = ticket.usedBy?.body && ticket.usedBy.id === usedBy?.id;
    return isShown ? undefined : new PosnetError("not_known", "its block is pruned");
  };
  const ticket = await ask({ ...ticketQuestion(order.want), refuse }).catch(() => undefined);
  return ticket?.usedBy?.body;
}

/** The status of an order's name. A payment under any of its names comes first, because the money has moved. */
export async function lookUp(ask: Ask, genesisHash: string, order: Order, inFlight: InFlight): Promise<NameStatus> {
  const wants = [order, ...order.aliases.map((alias) => aliasOrder(genesisHash, order, alias))].map(({ want }) => want);
  const known = () => wants.flatMap((want) => inFlight.all(want));
  const before = known(); // a call that ends during the reads forgets its transaction

  try {
    const account = await ask(accountQuestion(order.want.from));
    if (!hasTickets(account)) throw noTickets();

    const read = await readEveryTicket(ask, genesisHash, order);
    const sent = [...known(), ...before];
    const tickets = read.map((ticket) => withSent(ticket, sent, account));
    const statuses = await Promise.all(tickets.map((ticket) => statusOf(ask, ticket)));
    const result = statuses.reduce((best, next) => (rank(next) < rank(best) ? next : best));

    const run = [order.name, visibleName(order.name)].find((name) => result.name === `${name}#1`);
    if (run === undefined || result.status !== "paid") return result;
    return { ...result, ...(await statusOfRun(ask, genesisHash, run, tickets[statuses.indexOf(result)]!)) };
  } catch (error) {
    return { status: "unknown", reason: reason(error) };
  }
}

/** Counts a transaction as pending that no node shows, unless it had expired when the account was read. */
function withSent(ticket: NamedTicket, sent: Body[], account: Account): NamedTicket {
  const pending = sent.find(({ nonce, validUntil }) => nonce === ticket.order.want.nonce && !hasExpired(account, validUntil));
  return pending && !isTaken(ticket) ? { ...ticket, pending } : ticket;
}

/** Reads the deals of a run whose first one is paid. Only a full deal can have a successor, and the chain does not know if it has. */
async function statusOfRun(ask: Ask, genesisHash: string, run: string, first: NamedTicket): Promise<NameStatus> {
  let deal = first;
  for (let next = 2; ; next++) {
    if (!deal.usedBy) return { status: "partly paid" };

    const body = await findUsedBy(ask, deal);
    if (!body) return { status: "unknown", reason: `no node that was asked shows what "${deal.order.name}" paid` };
    if (cancelsTicket(body)) return { status: "partly paid" };
    if (paymentsOf(body).length < mostParts) return { status: "paid" };
    deal = await readTicket(ask, aliasOrder(genesisHash, first.order, `${run}#${next}`));
  }
}

/** Several tickets of one name can be used. A cancellation of one then says nothing about the others. */
function rank({ status }: NameStatus): number {
  return ["paid", "unknown", "pending", "cancelled", "unused"].indexOf(status);
}

async function readTicket(ask: Ask, order: Order, shown?: Shown): Promise<NamedTicket> {
  const ticket = shown?.tickets.get(order.want.nonce) ?? (await ask(ticketQuestion(order.want)));
  return { ...ticket, order };
}

function readAliases(ask: Ask, genesisHash: string, order: Order, shown?: Shown): Promise<NamedTicket[]> {
  return Promise.all(order.aliases.map((alias) => readTicket(ask, aliasOrder(genesisHash, order, alias), shown)));
}

/** The result has no aliases, so that following it does not lead to further names. */
export function aliasOrder(genesisHash: string, order: Order, alias: string): Order {
  return { ...renamed(genesisHash, order, alias), aliases: [] };
}

async function statusOf(ask: Ask, ticket: NamedTicket): Promise<NameStatus> {
  const { usedBy, pending } = ticket;
  const { name } = ticket.order;
  if (!usedBy) return pending ? { status: "pending", name, id: idOf(pending) } : { status: "unused" };

  const record = { name, id: usedBy.id, height: usedBy.height };
  const body = await findUsedBy(ask, ticket);
  if (!body) return { status: "unknown", ...record, reason: "no node that was asked shows what the transaction paid" };
  return { status: cancelsTicket(body) ? "cancelled" : "paid", ...record };
}
