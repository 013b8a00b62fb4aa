// What a caller wants to happen under a name, as a transaction with the name's ticket.
import { formatAddress, parseAddress } from "./address.js";
import { units } from "./amount.js";
import { asAddress, asMemo, isUnset, wrongType } from "./arguments.js";
import { assetNumber } from "./asset.js";
import { aliasesOf } from "./names.js";
import { checkOptions, type OutboxOption } from "./options.js";
import { raisedFee } from "./outcome.js";
import { type EncodedPart, encodeParts, paymentsOf } from "./parts.js";
import { checkName, contentsOf, type Payment } from "./payment.js";
import { cancelsTicket, ticketFor } from "./ticket.js";
import { type Body, checkBody, type Contents, noAddress } from "./transaction.js";

/** One payment of a deal. */
export interface Part {
  /** The default is the deal's sender. */
  from?: string | undefined;
  to: string;
  /** "POS", or a full name such as "EURB.812.3". The default is the deal's asset. */
  asset?: string | undefined;
  /** A bigint is in the asset's base units. Only POS also takes a string, such as "1.5". */
  amount: string | bigint;
  /** At most 40 bytes. The default is the deal's memo. */
  memo?: string | undefined;
}

const partOptions = ["from", "to", "asset", "amount", "memo"] as const;

/** A name of one account. At most one transaction with its ticket becomes final. */
export interface Name extends OutboxOption {
  once: string;
  /** The sender, who pays the fee and owns the name. The default is the signer's address. */
  for?: string | undefined;
  /** @deprecated It has no effect: every name has a ticket. */
  ticket?: boolean | undefined;
}

export const nameOptions = ["once", "for", "ticket", "outbox"] as const;

/** 1 to 100 payments, of which all happen or none. */
export interface Deal extends Name {
  parts: Part[];
  /** The full name of the asset of each part that names none. Every part needs one, here or of its own. */
  asset?: string | undefined;
  /** At most 128 bytes. */
  memo?: string | undefined;
}

export const dealOptions = [...nameOptions, "parts", "asset", "memo"] as const;

export interface Order {
  name: string;
  /** The name in messages. It stays that of the caller when the order continues under an alias. */
  label: string;
  /** The other names under which it may have been paid or cancelled. */
  aliases: string[];
  /** Its fee and expiry are not chosen yet. */
  want: Body;
  /** The full names of its assets other than POS, which only a node can confirm. */
  assets: string[];
  /** A cancellation must outbid a pending payment. */
  cancels?: boolean;
}

export function paymentOrder(genesisHash: string, from: string, payment: Payment): Order {
  const { once, to, asset, amount, memo } = payment;
  if (asset === "POS") return newOrder(genesisHash, from, once, contentsOf(payment));
  return dealOrder(genesisHash, from, { once, memo, parts: [{ to, asset, amount }] });
}

/** A single payment of POS by the sender becomes a transfer, which every program can read. */
export function dealOrder(genesisHash: string, from: string, deal: Deal): Order {
  const { once, memo } = deal;
  asAddress("for", from);
  if (!Array.isArray(deal.parts)) throw wrongType("parts", deal.parts, "an array");
  for (const [i, part] of deal.parts.entries()) checkOptions(`parts[${i}]`, part, partOptions);

  const parts = deal.parts.map((part) => withAsset(part, deal.asset));
  const payload = encodeParts(parts.map((part) => encodedPart(from, part)));
  const contents: Contents = { kind: "deal", to: noAddress, amount: 0n, memo: asMemo(memo), payload };
  const order = newOrder(genesisHash, from, once, contents);

  const first = paymentsOf(order.want)[0]!;
  if (parts.length === 1 && first.asset === 0n && first.from === order.want.from) {
    const transfer: Contents = { kind: "transfer", to: first.to, amount: first.amount, memo: first.memo };
    return newOrder(genesisHash, from, once, transfer);
  }

  const assets = new Set(parts.map(({ asset }) => asset));
  assets.delete("POS");
  return { ...order, assets: [...assets] };
}

export function cancellationOrder(genesisHash: string, from: string, name: Name): Order {
  const contents: Contents = { kind: "transfer", to: asAddress("for", from), amount: 1n, memo: new Uint8Array() };
  return { ...newOrder(genesisHash, from, name.once, contents), cancels: true };
}

/** The same order under another name. */
export function renamed(genesisHash: string, order: Order, name: string): Order {
  return { ...order, name, aliases: aliasesOf(name), want: { ...order.want, nonce: ticketFor(genesisHash, name) } };
}

/** Refuses a payment to its own sender. With a ticket, every client would take that for a cancellation. */
export function checkRecipient({ want, cancels }: Order): void {
  if (!cancels && cancelsTicket(want)) throw new TypeError(`\`to\` is the paying account ${want.from}: name another one, or use cancel`);
}

/** The ticket of an order, and those of its aliases. */
export function ticketsOf(genesisHash: string, { want, aliases }: Order): bigint[] {
  return [want.nonce, ...aliases.map((alias) => ticketFor(genesisHash, alias))];
}

/** The fee per weight of an order, while `pending` waits with its ticket. */
export function feeRate(order: Order, minFee: bigint, pending: Body | undefined): bigint {
  const outbids = order.cancels && pending && !cancelsTicket(pending);
  if (!outbids) return minFee;
  return raisedFee(pending.fee, minFee) || 1n; // a fee of 0 displaces nothing
}

/** An address in small letters. It throws if the text is not an address. */
export function normalised(address: string): string {
  return formatAddress(parseAddress(address));
}

function newOrder(genesisHash: string, from: string, name: string, contents: Contents): Order {
  checkName(name);
  const want = { ...contents, from: asAddress("for", from), nonce: ticketFor(genesisHash, name), fee: 0n, validUntil: 0n };
  checkBody(want);
  return { name, label: name, aliases: aliasesOf(name), want, assets: [] };
}

function withAsset(part: Part, usual: string | undefined): Part & { asset: string } {
  const { from, to, asset = usual, amount, memo } = part;
  if (isUnset(asset)) throw wrongType("asset", asset, '"POS", or a full name such as "EURB.812.3"');
  return { from, to, asset, amount, memo };
}

function encodedPart(sender: string, { from = sender, to, asset, amount, memo }: Part & { asset: string }): EncodedPart {
  const number = assetNumber(asset);
  if (number !== 0n && typeof amount !== "bigint") {
    throw new TypeError(`give the amount of ${asset} as a bigint of base units: parseUnits converts text`);
  }
  return { from: asAddress("from", from), to: asAddress("to", to), asset: number, amount: units(amount), memo: asMemo(memo) };
}
