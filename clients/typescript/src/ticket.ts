// Tickets: how a name gives one, and what a node reports about it.
import { concatBytes, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";

import { type Account, expect, isCount } from "./answers.js";
import type * as api from "./api.js";
import { cancelsWithoutPos } from "./cancellation.js";
import * as cbor from "./cbor.js";
import type { Request } from "./nodes.js";
import { paymentsOf } from "./parts.js";
import { sha256 } from "./sha256.js";
import { type Body, bodyOf, idOf } from "./transaction.js";

const firstTicket = 1n << 52n;
const tagDomain = utf8ToBytes("posnet/ticket/v1");

/** The record of a used ticket. Tags are in hexadecimal. */
export interface UsedBy {
  id: string;
  height: number;
  /** Of the name. A nameless transaction has written a record without one. */
  tag: string | undefined;
  /** Identifies what is paid under the name, unless that is cancelled. */
  content: string | undefined;
  /** In the record of a run's name, how many of its deals are not paid. */
  unpaid: number;
  /** The transaction, if the node shows all of it. */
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

/** Whether transactions can have the field `name`. */
export function hasNames({ protocol = 1 }: Account): boolean {
  return protocol >= 4;
}

export function isTicket(nonce: bigint): boolean {
  return nonce >= firstTicket && nonce < 2n * firstTicket;
}

export function tagFor(genesisHash: string, name: string): Uint8Array {
  return sha256(concatBytes(tagDomain, hexToBytes(genesisHash), utf8ToBytes(name))).subarray(0, 16);
}

export function ticketOf(tag: Uint8Array): bigint {
  return firstTicket + (new DataView(tag.buffer, tag.byteOffset).getBigUint64(0) % firstTicket);
}

export function ticketFor(genesisHash: string, name: string): bigint {
  return ticketOf(tagFor(genesisHash, name));
}

export function cancelsTicket(tx: Body): boolean {
  return (tx.kind === "transfer" && tx.to === tx.from) || (isTicket(tx.nonce) && cancelsWithoutPos(tx));
}

/** Asks for the state of a transaction's ticket. With a `tag`, which nodes before protocol version 4 refuse, it is that for one name. */
export function ticketQuestion(tx: Pick<Body, "from" | "nonce">, tag?: string): Omit<Request<Ticket>, "deadline"> {
  return {
    path: `/accounts/${tx.from}/tickets/${tx.nonce}`,
    query: { name: tag },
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
export function readUsedBy({ id, height, tag, content, unpaid = 0, transaction }: api.UsedBy, tx: Pick<Body, "from" | "nonce">): UsedBy {
  expect(/^[0-9a-f]{64}$/.test(id) && isCount(height), "record of the ticket");
  expect([tag, content].every((hex) => hex === undefined || /^[0-9a-f]{32}$/.test(hex)) && isCount(unpaid), "name in the record");

  const body = transaction && intactBody(transaction.tx, id);
  expect(!body || (body.from === tx.from && body.nonce === tx.nonce), "sender or ticket in `usedBy`");

  // Without its tag or its content, the record of a payment would look nameless or cancelled.
  const [ofBody, contentOfBody] = body?.name ? tagsIn(body.name) : [];
  const isCancellation = contentOfBody?.length === 0;
  expect(ofBody ? tag && (content || isCancellation) : tag || (!content && unpaid === 0), "name in the record");
  return { id, height, tag, content, unpaid, body };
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
  if (body.name) tagsIn(body.name);
  return body;
}

/** The tag and the content in a field `name`. It throws if they are malformed. */
function tagsIn(field: Uint8Array): Uint8Array[] {
  const [tag, content] = cbor.list(cbor.decode(field), 6);
  return [cbor.bytes(tag, 16), cbor.bytes(content)];
}
