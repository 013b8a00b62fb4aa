import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, concatBytes, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";

import { parseAddress } from "./address.js";
import type * as api from "./api.js";

/** How long a payment is valid: in milliseconds, and in blocks on chains of protocol 1, which have no expiry times. */
const expiry = 3_600_000;
const expiryBlocks = 20_000;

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
}

/** The first bytes of a CBOR item: its type, and a number in its shortest form. */
function head(type: number, n: bigint): Uint8Array {
  if (n < 24n) return Uint8Array.of((type << 5) | Number(n));
  const size = n < 1n << 8n ? 0 : n < 1n << 16n ? 1 : n < 1n << 32n ? 2 : 3;
  const out = new Uint8Array(1 + 2 ** size);
  out[0] = (type << 5) | (24 + size);
  for (let i = out.length - 1; i > 0; i--, n >>= 8n) out[i] = Number(n & 255n);
  return out;
}

const number = (n: bigint) => head(0, n);
const bytes = (b: Uint8Array) => concatBytes(head(2, BigInt(b.length)), b);

/** The canonical encoding of the unsigned body. */
export function encode(tx: Body): Uint8Array {
  return concatBytes(
    head(4, 9n),
    number(kinds[tx.kind]),
    bytes(parseAddress(tx.from)),
    number(tx.nonce),
    bytes(parseAddress(tx.to)),
    number(tx.amount),
    number(tx.fee),
    number(tx.validUntil),
    bytes(tx.memo),
    bytes(tx.payload ?? new Uint8Array()),
  );
}

/** The id of a transaction, in hexadecimal. It does not change with the signature. */
export function idOf(tx: Body): string {
  return bytesToHex(sha256(encode(tx)));
}

/** What `from` signs, for the network with this genesis. */
export function messageOf(genesisHash: string, tx: Body): Uint8Array {
  return concatBytes(utf8ToBytes("posnet/tx/v1"), hexToBytes(genesisHash), encode(tx));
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
  };
}

/** The part of a transaction that matters to its recipient. */
export type Contents = Pick<Body, "kind" | "to" | "amount" | "memo" | "payload">;

/** Whether two payments are equal for their recipient. */
export function equalContents(a: Contents, b: Contents): boolean {
  const hex = (value?: Uint8Array) => bytesToHex(value ?? new Uint8Array());
  const sameData = hex(a.memo) === hex(b.memo) && hex(a.payload) === hex(b.payload);
  return a.kind === b.kind && a.to === b.to && a.amount === b.amount && sameData;
}

/** The expiry of a new payment. A random part keeps equal payments with the same nonce from being one transaction. */
export function validUntil(account: Pick<api.Account, "height" | "protocol" | "blockTime">): number {
  const { height, protocol = 1, blockTime } = account;
  const random = (below: number) => Math.floor(Math.random() * below);
  if (protocol < 2 || !blockTime) return height + expiryBlocks + random(2 ** 15);

  // The last block of an idle chain can be old.
  return Math.max(Date.parse(blockTime), Date.now()) + expiry + random(2 ** 20);
}
