// The field `name` of a transaction, and the invoices that follow from it. "The field name" in docs/client-rules.md specifies it.
// Nothing that is derived here may ever change: a later release must recognise what this one has paid.
import { bytesToHex, concatBytes, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";

import { parseAddress } from "./address.js";
import * as cbor from "./cbor.js";
import { dealOf, firstDealOf } from "./names.js";
import { encodePart, paymentsOf } from "./parts.js";
import { sha256 } from "./sha256.js";
import { cancelsTicket, tagFor, ticketFor, ticketOf } from "./ticket.js";
import { type Body, equalBytes, kindNumber } from "./transaction.js";

/** A tag is 16 bytes, or empty for none. */
export interface Field {
  tag: Uint8Array;
  /** Identifies all that is paid under the name. A cancellation has none. */
  content: Uint8Array;
  /** How many transactions pay that. */
  deals: bigint;
  /** Names the invoice of the payments whose memo names none. */
  reference: Uint8Array;
  /** The ticket of NAME#1, or 0 in a deal of a run. */
  also: bigint;
  /** The ascending indices of the payments that are made even if their invoice is paid. */
  again: Uint8Array;
}

const none = new Uint8Array();
const singleDomain = utf8ToBytes("posnet/content/single/v1");
const runDomain = utf8ToBytes("posnet/content/run/v1");
const invoiceDomain = utf8ToBytes("posnet/invoice/v1");

/** The field of the only transaction of a name. Afterwards, only its fee and its expiry may change. */
export function singleField(genesisHash: string, name: string, tx: Body, again: Uint8Array): Field {
  const lacksInvoice = paymentsOf(tx).some(({ memo }) => plainForm(memo).length === 0);
  const reference = lacksInvoice ? referenceOf(utf8ToBytes(name)) : none;
  return { ...cancellationField(genesisHash, name), content: contentOf(tx), deals: 1n, reference, again };
}

export function cancellationField(genesisHash: string, name: string): Field {
  const also = ticketFor(genesisHash, firstDealOf(name));
  return { tag: tagFor(genesisHash, name), content: none, deals: 0n, reference: none, also, again: none };
}

export function encodeField({ tag, content, deals, reference, also, again }: Field): Uint8Array {
  return cbor.encode([tag, content, deals, reference, also, again]);
}

/** It is undefined for a nameless transaction, and throws if the encoding is malformed. */
export function fieldOf({ name }: Body): Field | undefined {
  if (!name?.length) return undefined;

  const [tag, content, deals, reference, also, again] = cbor.list(cbor.decode(name), 6);
  return {
    tag: cbor.bytes(tag, 16),
    content: cbor.bytes(content),
    deals: cbor.integer(deals),
    reference: cbor.bytes(reference),
    also: cbor.integer(also),
    again: cbor.bytes(again),
  };
}

/** Whether a record for the name with this tag, in hexadecimal, concerns a transaction. Several names can have one ticket. */
export function isOfName(tx: Body, tag: string | undefined): boolean {
  const field = fieldOf(tx);
  return !field || !tag || bytesToHex(field.tag) === tag;
}

export function withoutField(tx: Body): Body {
  const nameless = { ...tx };
  delete nameless.name;
  return nameless;
}

/** Identifies what a single transaction does, whatever its fee, its expiry and the order of its payments. */
export function contentOf(tx: Body): Uint8Array {
  return tagOf(singleDomain, effectOf(tx));
}

/**
 * Throws unless a transaction is nameless, or has the field that follows from `name`, whose ticket it has. An approver sees only
 * the name, the payments and `again`. Another field could claim an invoice, or cancel a name, without their knowledge.
 */
export function checkField(genesisHash: string, name: string | undefined, tx: Body): void {
  const field = fieldOf(tx);
  if (!field) return;
  if (!name) throw new TypeError("the name of its transaction is missing");

  const payments = paymentsOf(tx).length;
  const isValidAgain = field.again.every((index, i) => index < payments && index > (field.again[i - 1] ?? -1));
  const implied = impliedField(genesisHash, name, tx, field);
  if (!isValidAgain || !implied || !equalBytes(encodeField(implied), tx.name)) {
    throw new TypeError(`the field name of its transaction does not follow from the name ${JSON.stringify(name)} and its payments`);
  }
}

function impliedField(genesisHash: string, name: string, tx: Body, { content, deals, also, again }: Field): Field | undefined {
  if (cancelsTicket(tx)) return cancellationField(genesisHash, name);
  if (also !== 0n) return singleField(genesisHash, name, tx, again);

  const deal = dealOf(name);
  if (!deal || deal.number > deals || content.length !== 16) return undefined;

  const tag = tagFor(genesisHash, deal.run);
  if (ticketOf(tag) === tx.nonce) return undefined;

  // The content of several deals can be checked only with all of them.
  return { tag, content: deals === 1n ? tagOf(runDomain, effectOf(tx)) : content, deals, reference: none, also, again };
}

/** For each payment of a transaction, its invoice in hexadecimal, or undefined if it names none. */
export function invoicesOf(tx: Body): (string | undefined)[] {
  const ofName = fieldOf(tx)?.reference ?? none;

  return paymentsOf(tx).map(({ from, to, asset, memo }) => {
    const ofMemo = referenceOf(memo);
    const reference = ofMemo.length > 0 ? ofMemo : ofName;
    if (reference.length === 0 || from === to) return undefined;

    const number = hexToBytes(asset.toString(16).padStart(16, "0"));
    return bytesToHex(sha256(concatBytes(parseAddress(from), parseAddress(to), number, reference)));
  });
}

/** The tag of the invoice's number in a memo, or none if the memo is blank. */
export function referenceOf(memo: Uint8Array): Uint8Array {
  const plain = plainForm(memo);
  return plain.length > 0 ? tagOf(invoiceDomain, Uint8Array.from(plain)) : none;
}

/** A memo without spaces, capitals and leading zeros. Like the chain, it works on bytes, and knows nothing of Unicode. */
function plainForm(memo: Uint8Array): number[] {
  const plain: number[] = [];
  for (let i = 0; i < memo.length; i++) {
    const byte = memo[i]!;
    const isNoBreakSpace = byte === 0xc2 && memo[i + 1] === 0xa0;
    const isCapital = byte >= 0x41 && byte <= 0x5a;
    if (isNoBreakSpace) i++;
    else if (byte > 0x20) plain.push(isCapital ? byte + 0x20 : byte);
  }

  const firstKept = plain.findIndex((byte, i) => byte !== 0x30 || i === plain.length - 1);
  return plain.slice(firstKept);
}

/** Hashes the payments of a transaction, or its fields if it makes none. */
function effectOf(tx: Body): Uint8Array {
  const payments = paymentsOf(tx).map(encodePart);
  if (payments.length > 0) return sha256(concatBytes(...payments.sort(compareBytes)));
  return sha256(cbor.encode([kindNumber(tx), parseAddress(tx.to), tx.amount, tx.memo, tx.payload ?? none]));
}

function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const at = a.findIndex((byte, i) => byte !== b[i]);
  return at < 0 ? a.length - b.length : a[at]! - (b[at] ?? -1);
}

function tagOf(domain: Uint8Array, data: Uint8Array): Uint8Array {
  return sha256(concatBytes(domain, data)).subarray(0, 16);
}
