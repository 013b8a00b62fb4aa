// The payments that a transaction makes: the parts of a deal, or a transfer as one part.
import { bytesToHex } from "@noble/hashes/utils.js";

import { parseAddress } from "./address.js";
import { largest } from "./amount.js";
import { isTicketCancellation } from "./cancellation.js";
import * as cbor from "./cbor.js";
import { formatSize } from "./size.js";
import { addressIn, type Body, equalContents, noAddress } from "./transaction.js";

const mostParts = 100;
const longestPartMemo = 40;

/** A part as the chain has it. */
export interface EncodedPart {
  from: string;
  to: string;
  asset: bigint;
  amount: bigint;
  memo: Uint8Array;
}

/** The valid parts of payloads, which are never changed. One payment needs its parts many times. */
const decoded = new WeakMap<Uint8Array, EncodedPart[]>();

export function encodeParts(parts: EncodedPart[]): Uint8Array {
  return cbor.encode(parts.map(itemsOf));
}

export function encodePart(part: EncodedPart): Uint8Array {
  return cbor.encode(itemsOf(part));
}

function itemsOf({ from, to, asset, amount, memo }: EncodedPart): cbor.Item[] {
  return [parseAddress(from), parseAddress(to), asset, amount, memo];
}

/** What a transaction pays, each part with its effective memo. It throws for a deal that no chain accepts. */
export function paymentsOf(tx: Body): EncodedPart[] {
  if (tx.kind === "transfer") return [{ from: tx.from, to: tx.to, asset: 0n, amount: tx.amount, memo: tx.memo }];
  if (tx.kind !== "deal") return [];

  const payload = tx.payload ?? new Uint8Array();
  const parts = decoded.get(payload) ?? decodeParts(payload);
  return parts.map((part) => (part.memo.length > 0 ? part : { ...part, memo: tx.memo }));
}

/** How many times a transaction with this number of approvals pays `minFee`. */
export function weightOf(tx: Body, approvals: number): bigint {
  return BigInt(Math.max(paymentsOf(tx).length, 1) + approvals);
}

/** Whether two transactions of one sender have the same effect. The order of parts does not matter. */
export function samePayments(a: Body, b: Body): boolean {
  if (a.from !== b.from) return false;
  if (equalContents(a, b) || (isTicketCancellation(a) && isTicketCancellation(b))) return true;

  const ofA = fingerprints(a);
  return ofA.length > 0 && ofA.join() === fingerprints(b).join();
}

/** Whether some payment is made by both transactions. */
export function sharePayment(a: Body, b: Body): boolean {
  return unmatchedPayments(a, b).length < paymentsOf(a).length;
}

/** The payments of `a` that remain when each of `b` has been matched with an equal one. */
export function unmatchedPayments(a: Body, b: Body): EncodedPart[] {
  const left = fingerprints(b);
  return paymentsOf(a).filter((part) => {
    const at = left.indexOf(fingerprint(part));
    if (at >= 0) left.splice(at, 1);
    return at < 0;
  });
}

function fingerprints(tx: Body): string[] {
  return paymentsOf(tx).map(fingerprint).sort();
}

function fingerprint(part: EncodedPart): string {
  return bytesToHex(encodePart(part));
}

function decodeParts(payload: Uint8Array): EncodedPart[] {
  const parts = cbor.list(cbor.decode(payload)).map(decodePart);
  checkParts(parts);
  decoded.set(payload, parts);
  return parts;
}

function decodePart(item: cbor.Item): EncodedPart {
  const [from, to, asset, amount, memo] = cbor.list(item, 5);
  return {
    from: addressIn(from),
    to: addressIn(to),
    asset: cbor.integer(asset),
    amount: cbor.integer(amount),
    memo: cbor.bytes(memo),
  };
}

function checkParts(parts: EncodedPart[]): void {
  if (parts.length === 0 || parts.length > mostParts) {
    throw new RangeError(`a deal has 1 to ${mostParts} parts, and this one has ${parts.length}`);
  }

  const given = new Map<string, bigint>();
  for (const [i, { from, to, asset, amount, memo }] of parts.entries()) {
    const invalid = (why: string) => new RangeError(`part ${i + 1}: ${why}`);
    if (from === noAddress || to === noAddress) throw invalid("it has the zero address");
    if (from === to) throw invalid("from and to are the same account");
    if (amount === 0n) throw invalid("the amount must be at least one base unit");
    if (memo.length > longestPartMemo) throw invalid(`the memo has more than ${formatSize(longestPartMemo)}`);

    const holding = `${from} ${asset}`;
    const total = (given.get(holding) ?? 0n) + amount;
    if (total > largest) throw invalid(`${from} gives more than 2^60 base units of one asset`);
    given.set(holding, total);
  }
}
