// Tickets: how a name gives one, and what a node reports about it.
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, concatBytes, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";

import { type Account, expect, isCount } from "./answers.js";
import type * as api from "./api.js";
import { cancelsWithoutPos } from "./cancellation.js";
import type { Request } from "./nodes.js";
import { paymentsOf } from "./parts.js";
import { type Body, bodyOf, idOf } from "./transaction.js";

const firstTicket = 1n << 52n;

/** The final transaction that has used a ticket. It has no `body` if the node does not show all of it. */
export interface UsedBy {
  id: string;
  height: number;
  body: Body | undefined;
}

export interface Ticket {
  height: number;
  usedBy?: UsedBy | undefined;
  /** The transaction that waits with the ticket at this node. */
  pending?: Body | undefined;
}

export function hasTickets({ protocol = 1 }: Account): boolean {
  return protocol >= 3;
}

export function isTicket(nonce: bigint): boolean {
  return nonce >= firstTicket && nonce < 2n * firstTicket;
}

export function ticketFor(genesisHash: string, name: string): bigint {
  const hash = sha256(concatBytes(utf8ToBytes("posnet/ticket/v1"), hexToBytes(genesisHash), utf8ToBytes(name)));
  return firstTicket + (BigInt(`0x${bytesToHex(hash.subarray(0, 8))}`) % firstTicket);
}

export function cancelsTicket(tx: Body): boolean {
  return (tx.kind === "transfer" && tx.to === tx.from) || (isTicket(tx.nonce) && cancelsWithoutPos(tx));
}

/** Asks for the state of a transaction's ticket. */
export function ticketQuestion(tx: Body): Omit<Request<Ticket>, "deadline"> {
  return {
    path: `/accounts/${tx.from}/tickets/${tx.nonce}`,
    heightOf: ({ height }) => height,
    showsEarlier: ({ usedBy }) => usedBy !== undefined,
    read: (json) => readTicket(json, tx),
  };
}

/** Converts the state of a ticket. It throws if that is malformed, or of another ticket. */
export function readTicket(json: unknown, tx: Pick<Body, "from" | "nonce">): Ticket {
  const { account, ticket, status, height, usedBy, pending } = json as api.Ticket;
  expect(account === tx.from && BigInt(ticket) === tx.nonce, "account or ticket");
  expect(isCount(height), "height");
  expect(status === (usedBy ? "used" : pending ? "pending" : "unused"), "status");
  return { height, usedBy: usedBy && readUsedBy(usedBy, tx), pending: pending && readBody(pending.tx) };
}

/** Converts the record of the ticket of `tx`. It throws if the record is malformed, or of another ticket. */
export function readUsedBy({ id, height, transaction }: api.UsedBy, tx: Pick<Body, "from" | "nonce">): UsedBy {
  expect(/^[0-9a-f]{64}$/.test(id) && isCount(height), "record of the ticket");

  const body = transaction && intactBody(transaction.tx, id);
  expect(!body || (body.from === tx.from && body.nonce === tx.nonce), "sender or ticket in `usedBy`");
  return { id, height, body };
}

/** With a field lost or changed, the same payment would look like another one. */
function intactBody(tx: api.Tx, id: string): Body | undefined {
  try {
    const body = readBody(tx);
    return idOf(body) === id ? body : undefined;
  } catch {
    return undefined;
  }
}

function readBody(tx: api.Tx): Body {
  const body = bodyOf(tx);
  paymentsOf(body); // throws for a malformed deal
  return body;
}
