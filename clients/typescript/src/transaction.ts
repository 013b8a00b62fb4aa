import { bytesToHex, concatBytes, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";

import { formatAddress, parseAddress } from "./address.js";
import { largest } from "./amount.js";
import type * as api from "./api.js";
import * as cbor from "./cbor.js";
import { sha256 } from "./sha256.js";
import { formatSize } from "./size.js";

/** How long a payment is valid, in milliseconds. */
const expiry = 3_600_000;
/** The bound of the random time that is added to `expiry`. */
const expirySpread = 2 ** 20;

const longestMemo = 128;
const messageDomain = utf8ToBytes("posnet/tx/v1");
const memoDecoder = new TextDecoder("utf-8", { ignoreBOM: true });
/** The lowest `validUntil` that is a time. */
export const firstTime = 1n << 40n;
/** The `to` of kinds that have none. */
export const noAddress = formatAddress(new Uint8Array(32));

const kinds = {
  transfer: 1n, register: 2n, stake: 3n, adjust: 4n, enter: 5n, decide: 6n,
  deal: 7n, issue: 8n, keys: 9n, freeze: 10n, take: 11n,
};

/** The unsigned body of a transaction; amounts are in base units. */
export interface Body {
  kind: keyof typeof kinds;
  from: string;
  nonce: bigint;
  to: string;
  amount: bigint;
  fee: bigint;
  /** The last height that may include it, or from 2^40 on the last time, in Unix milliseconds; 0 is no limit. */
  validUntil: bigint;
  memo: Uint8Array;
  payload?: Uint8Array;
  /** The encoded `Name` of docs/protocol.md, from protocol version 4 on. The ID covers it. */
  name?: Uint8Array;
}

/** The canonical encoding of the unsigned body. */
export function encode(tx: Body): Uint8Array {
  return cbor.encode(itemsOf(tx));
}

/** The canonical encoding that nodes accept. A transaction with approvals has a signature of zeros. */
export function encodeSigned(tx: Body, signature: Uint8Array, approvals: readonly api.Approval[]): Uint8Array {
  const fields = [itemsOf(tx), signature];
  const items = approvals.map((a) => [parseAddress(a.account), parseAddress(a.key), hexToBytes(a.signature)]);
  return cbor.encode(items.length > 0 ? [...fields, items] : fields);
}

export function kindNumber({ kind }: Body): bigint {
  return kinds[kind];
}

function itemsOf(tx: Body): cbor.Item[] {
  return [
    kinds[tx.kind],
    parseAddress(tx.from),
    tx.nonce,
    parseAddress(tx.to),
    tx.amount,
    tx.fee,
    tx.validUntil,
    tx.memo,
    tx.payload ?? new Uint8Array(),
    ...(tx.name?.length ? [tx.name] : []),
  ];
}

/** The reverse of `encode`. It throws if the encoding is not canonical. */
export function decodeBody(encoding: Uint8Array): Body {
  const items = cbor.list(cbor.decode(encoding));
  const hasName = items.length === 10 && cbor.bytes(items[9]).length > 0; // an empty name is not encoded
  const [number, from, nonce, to, amount, fee, until, memo, payload, name] = cbor.list(items, hasName ? 10 : 9);
  const kind = (Object.keys(kinds) as Body["kind"][]).find((name) => kinds[name] === number);
  if (!kind) throw new TypeError("the kind of transaction is unknown: update this client");

  return {
    kind,
    from: addressIn(from),
    nonce: cbor.integer(nonce),
    to: addressIn(to),
    amount: cbor.integer(amount),
    fee: cbor.integer(fee),
    validUntil: cbor.integer(until),
    memo: cbor.bytes(memo),
    payload: cbor.bytes(payload),
    ...(hasName ? { name: cbor.bytes(name) } : {}),
  };
}

export function addressIn(item: cbor.Item | undefined): string {
  return formatAddress(cbor.bytes(item, 32));
}

/** Refuses fields that no chain accepts. It does not decode the payload. */
export function checkBody({ kind, from, to, amount, fee, memo, payload }: Body): void {
  if (memo.length > longestMemo) throw new RangeError(`the memo has more than ${formatSize(longestMemo)}: shorten it`);
  if (amount > largest || fee > largest) throw new RangeError("the amount or the fee is above 2^60 base units");
  if (from === noAddress) throw new RangeError("the sender is the zero address");

  if (kind === "transfer" && (to === noAddress || amount === 0n || payload?.length)) {
    throw new RangeError("a transfer has a recipient, an amount and no payload");
  }
  if (kind === "deal" && (to !== noAddress || amount !== 0n)) {
    throw new RangeError("a deal has recipients and amounts only in its parts");
  }
}

/** The id of a transaction, in hexadecimal. It does not change with the signature. */
export function idOf(tx: Body, encoding = encode(tx)): string {
  return bytesToHex(sha256(encoding));
}

/** What `from` signs, for the network with this genesis. */
export function messageOf(genesisHash: string, tx: Body, encoding = encode(tx)): Uint8Array {
  return concatBytes(messageDomain, hexToBytes(genesisHash), encoding);
}

/** Converts a transaction from JSON. It throws if a number or a hexadecimal field is malformed. */
export function bodyOf(tx: api.TxFields & { validUntilString?: string }): Body {
  return {
    kind: tx.kind,
    from: tx.from,
    nonce: BigInt(tx.nonce),
    to: tx.to,
    amount: BigInt(tx.amount),
    fee: BigInt(tx.fee),
    validUntil: BigInt(tx.validUntilString ?? tx.validUntil ?? 0),
    memo: tx.memoHex ? hexToBytes(tx.memoHex) : utf8ToBytes(tx.memo ?? ""),
    payload: hexToBytes(tx.payload ?? ""),
    ...(tx.name ? { name: hexToBytes(tx.name) } : {}),
  };
}

/** Converts a transaction that this client has drafted to JSON. Its memo is text. */
export function fieldsOf(tx: Body): api.TxFields {
  return {
    kind: tx.kind,
    from: tx.from,
    nonce: Number(tx.nonce),
    fee: String(tx.fee),
    validUntil: Number(tx.validUntil),
    to: tx.to,
    amount: String(tx.amount),
    memo: memoDecoder.decode(tx.memo),
    ...(tx.payload?.length ? { payload: bytesToHex(tx.payload) } : {}),
    ...(tx.name?.length ? { name: bytesToHex(tx.name) } : {}),
  };
}

/** The part of a transaction that matters to its recipient. */
export type Contents = Pick<Body, "kind" | "to" | "amount" | "memo" | "payload">;

/** Whether two payments are equal for their recipient. */
export function equalContents(a: Contents, b: Contents): boolean {
  const sameData = equalBytes(a.memo, b.memo) && equalBytes(a.payload, b.payload);
  return a.kind === b.kind && a.to === b.to && a.amount === b.amount && sameData;
}

export function equalBytes(a: Uint8Array = new Uint8Array(), b: Uint8Array = new Uint8Array()): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}

/** The expiry of a new payment. A random part gives each attempt its own ID. */
export function validUntil({ blockTime }: Pick<api.Account, "blockTime">): number {
  // The last block of an idle chain can be old.
  const now = Math.max(Date.parse(blockTime ?? "") || 0, Date.now());
  return now + expiry + Math.floor(Math.random() * expirySpread);
}
