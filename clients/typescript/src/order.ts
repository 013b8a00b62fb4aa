// What a caller wants to happen under a name, as a transaction with the name's ticket and field.
import { bytesToHex } from "@noble/hashes/utils.js";

import { formatAddress, parseAddress } from "./address.js";
import { units } from "./amount.js";
import { asAddress, asMemo, isUnset, wrongType } from "./arguments.js";
import { assetNumber } from "./asset.js";
import { cancellationField, encodeField, type Field, fieldOf, singleField } from "./name-field.js";
import { firstDealOf, runOf } from "./names.js";
import { checkOptions, type OutboxOption } from "./options.js";
import { type EncodedPart, encodeParts, paymentsOf } from "./parts.js";
import { checkName, contentsOf, type Payment } from "./payment.js";
import { cancelsTicket, tagFor, ticketOf } from "./ticket.js";
import { type Body, checkBody, type Contents, noAddress } from "./transaction.js";

/** One payment of a deal. */
export interface Part {
  /** The default is the deal's sender. */
  from?: string | undefined;
  to: string;
  /** "POS", or an ID such as "EURB.812.3". The default is the deal's asset. */
  asset?: string | undefined;
  /** A bigint is in the asset's base units. Only POS also takes a string, such as "1.5". */
  amount: string | bigint;
  /** At most 40 bytes. The default is the deal's memo. */
  memo?: string | undefined;
  /** Pays even if another name has paid its invoice: the same payer, payee, asset and memo. */
  again?: boolean | undefined;
}

const partOptions = ["from", "to", "asset", "amount", "memo", "again"] as const;

/** A name of one account. The chain pays it once. */
export interface Name extends OutboxOption {
  once: string;
  /** The sender, who pays the fee and owns the name. The default is the signer's address. */
  for?: string | undefined;
}

export const nameOptions = ["once", "for", "outbox"] as const;

/** 1 to 100 payments, of which all happen or none. */
export interface Deal extends Name {
  parts: Part[];
  /** The ID of the asset of each part that names none. Every part needs one, here or of its own. */
  asset?: string | undefined;
  /** At most 128 bytes. */
  memo?: string | undefined;
}

export const dealOptions = [...nameOptions, "parts", "asset", "memo"] as const;

/** A ticket, and the tag in hexadecimal whose record counts there. Without a tag, any record does. */
export interface Place {
  nonce: bigint;
  tag?: string | undefined;
}

export interface Order {
  name: string;
  /** Unless it comes from a file or an outbox, its fee and expiry are not chosen yet. */
  want: Body;
  /** The ticket of `want`. */
  own: Place;
  /** The ticket that can exclude it: that of NAME#1, or for a deal that of its run. A file without a name has none. */
  other?: Place & { of: "first deal" | "run" };
  /** The IDs of its assets other than POS, which only a node can confirm. */
  assets: string[];
  cancels: boolean;
}

export function paymentOrder(genesisHash: string, from: string, payment: Payment): Order {
  const { once, to, asset, amount, memo, again } = payment;
  if (asset !== "POS") return dealOrder(genesisHash, from, { once, memo, parts: [{ to, asset, amount, again }] });

  const tx = draft(from, once, contentsOf(payment));
  return orderWith(once, tx, singleField(genesisHash, once, tx, indicesOfAgain([payment])));
}

/** A single payment of POS by the sender becomes a transfer, which every program can read. */
export function dealOrder(genesisHash: string, from: string, deal: Deal): Order {
  const { once, memo } = deal;
  asAddress("for", from);
  if (!Array.isArray(deal.parts)) throw wrongType("parts", deal.parts, "an array");
  for (const [i, part] of deal.parts.entries()) checkOptions(`parts[${i}]`, part, partOptions);

  const parts = deal.parts.map((part) => withAsset(part, deal.asset));
  const payload = encodeParts(parts.map((part) => encodedPart(from, part)));
  let tx = draft(from, once, { kind: "deal", to: noAddress, amount: 0n, memo: asMemo(memo), payload });

  const first = paymentsOf(tx)[0]!;
  if (parts.length === 1 && first.asset === 0n && first.from === tx.from) {
    tx = draft(from, once, { kind: "transfer", to: first.to, amount: first.amount, memo: first.memo });
  }

  const assets = new Set(parts.map(({ asset }) => asset));
  assets.delete("POS");
  return orderWith(once, tx, singleField(genesisHash, once, tx, indicesOfAgain(deal.parts)), [...assets]);
}

export function cancellationOrder(genesisHash: string, from: string, { once }: Name): Order {
  const tx = draft(from, once, { kind: "transfer", to: asAddress("for", from), amount: 1n, memo: new Uint8Array() });
  return orderWith(once, tx, cancellationField(genesisHash, once));
}

/** The order of a transaction in a file or an outbox. It has the ticket of `name`, and any field that it has is checked. */
export function signedOrder(genesisHash: string, want: Body, name: string): Order {
  const field = fieldOf(want);
  const order = { name, want, assets: [], cancels: cancelsTicket(want) };
  const tag = bytesToHex(field?.tag ?? tagFor(genesisHash, name));
  const own = { nonce: want.nonce, tag };
  if (field?.also === 0n) return { ...order, own, other: { of: "run", nonce: ticketOf(field.tag), tag } };

  const run = field ? undefined : runOf(name);
  const nonce = ticketOf(tagFor(genesisHash, run ?? firstDealOf(name)));
  return { ...order, own, other: run ? { of: "run", nonce } : { of: "first deal", nonce, tag } };
}

/** Refuses a payment to its own sender, which every client would take for a cancellation. */
export function faultOfRecipient({ want, cancels }: Order): TypeError | undefined {
  if (cancels || !cancelsTicket(want)) return undefined;
  return new TypeError(`\`to\` is the paying account ${want.from}: name another one, or use cancel`);
}

/** An address in small letters. It throws if the text is not an address. */
export function normalised(address: string): string {
  return formatAddress(parseAddress(address));
}

function draft(from: string, name: string, contents: Contents): Body {
  checkName(name);
  const tx = { ...contents, from: asAddress("for", from), nonce: 0n, fee: 0n, validUntil: 0n };
  checkBody(tx);
  return tx;
}

function orderWith(name: string, tx: Body, field: Field, assets: string[] = []): Order {
  const nonce = ticketOf(field.tag);
  const tag = bytesToHex(field.tag);
  const want = { ...tx, nonce, name: encodeField(field) };
  return { name, want, own: { nonce, tag }, other: { of: "first deal", nonce: field.also, tag }, assets, cancels: field.deals === 0n };
}

/** Only a boolean will do: the text "false" of a database or a form would otherwise pay an invoice twice. */
function indicesOfAgain(payments: Pick<Part, "again">[]): Uint8Array {
  const indices: number[] = [];
  for (const [i, { again }] of payments.entries()) {
    if (!isUnset(again) && typeof again !== "boolean") throw wrongType("again", again, "true or false");
    if (again) indices.push(i);
  }
  return Uint8Array.from(indices);
}

function withAsset(part: Part, usual: string | undefined): Part & { asset: string } {
  const { from, to, asset = usual, amount, memo } = part;
  if (isUnset(asset)) throw wrongType("asset", asset, '"POS", or an ID such as "EURB.812.3"');
  return { from, to, asset, amount, memo };
}

function encodedPart(sender: string, { from = sender, to, asset, amount, memo }: Part & { asset: string }): EncodedPart {
  const number = assetNumber(asset);
  if (number !== 0n && typeof amount !== "bigint") {
    throw new TypeError(`give the amount of ${asset} as a bigint of base units: parseUnits converts text`);
  }
  return { from: asAddress("from", from), to: asAddress("to", to), asset: number, amount: units(amount), memo: asMemo(memo) };
}
