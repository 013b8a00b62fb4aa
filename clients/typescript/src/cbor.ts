// The canonical CBOR of transactions: unsigned integers, byte strings and lists.
import { concatBytes } from "@noble/hashes/utils.js";

export type Item = bigint | Uint8Array | Item[];

const integerType = 0;
const bytesType = 2;
const listType = 4;
const deepestList = 4;

/** The first bytes of an item: its type, and a number in its shortest form. */
export function head(type: number, n: bigint): Uint8Array {
  if (n < 24n) return Uint8Array.of((type << 5) | Number(n));
  const size = n < 1n << 8n ? 0 : n < 1n << 16n ? 1 : n < 1n << 32n ? 2 : 3;
  const out = new Uint8Array(1 + 2 ** size);
  out[0] = (type << 5) | (24 + size);
  for (let i = out.length - 1; i > 0; i--, n >>= 8n) out[i] = Number(n & 255n);
  return out;
}

export function encode(item: Item): Uint8Array {
  if (typeof item === "bigint") return head(integerType, item);
  if (Array.isArray(item)) return concatBytes(head(listType, BigInt(item.length)), ...item.map(encode));
  return concatBytes(head(bytesType, BigInt(item.length)), item);
}

/** Decodes exactly one item. It throws unless `encode` gives the same bytes. */
export function decode(data: Uint8Array): Item {
  let at = 0;

  function take(count: number): Uint8Array {
    if (count > data.length - at) throw new TypeError("the encoding ends too early");
    at += count;
    return data.slice(at - count, at);
  }

  function next(depth: number): Item {
    const first = take(1)[0]!;
    const type = first >> 5;
    const short = first & 31;
    const digits = take(short < 24 ? 0 : 2 ** (short - 24));
    const n = short < 24 ? BigInt(short) : digits.reduce((sum, digit) => (sum << 8n) | BigInt(digit), 0n);
    if (head(type, n)[0] !== first) throw new TypeError("a number is not in its shortest form");

    if (type === integerType) return n;
    if (type === bytesType) return take(Number(n));
    if (type !== listType || depth >= deepestList || n > data.length - at) throw unexpected();
    return Array.from({ length: Number(n) }, () => next(depth + 1));
  }

  const item = next(0);
  if (at < data.length) throw new TypeError("the encoding has bytes after its end");
  return item;
}

export function list(item: Item | undefined, length?: number): Item[] {
  if (!Array.isArray(item) || item.length !== (length ?? item.length)) throw unexpected();
  return item;
}

export function bytes(item: Item | undefined, length?: number): Uint8Array {
  if (!(item instanceof Uint8Array) || item.length !== (length ?? item.length)) throw unexpected();
  return item;
}

export function integer(item: Item | undefined): bigint {
  if (typeof item !== "bigint") throw unexpected();
  return item;
}

function unexpected(): TypeError {
  return new TypeError("the encoding has a field of the wrong type or length");
}
