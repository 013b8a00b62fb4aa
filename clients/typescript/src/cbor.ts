// The canonical CBOR of transactions: unsigned integers, byte strings and lists.
import { abytes } from "@noble/hashes/utils.js";

export type Item = bigint | Uint8Array | Item[];

const integerType = 0;
const bytesType = 2;
const listType = 4;
const deepestList = 4;

/** The first bytes of an item: its type, and a number in its shortest form. */
export function head(type: number, n: bigint): Uint8Array {
  const out = new Uint8Array(1 + digitsOf(n));
  writeHead(out, 0, type, n);
  return out;
}

/** How many bytes follow the first one in the shortest form of a number. */
function digitsOf(n: bigint): number {
  return n < 24n ? 0 : n <= 0xffn ? 1 : n <= 0xffffn ? 2 : n <= 0xffff_ffffn ? 4 : 8;
}

/** Returns the position after the head. */
function writeHead(out: Uint8Array, at: number, type: number, n: bigint): number {
  const digits = digitsOf(n);
  out[at] = (type << 5) | (digits === 0 ? Number(n) : 24 + Math.log2(digits));
  for (let i = digits; i > 0; i--, n >>= 8n) out[at + i] = Number(n & 255n);
  return at + 1 + digits;
}

/** It allocates only its result: joining an array for each item took longer than the payment's signature. */
export function encode(item: Item): Uint8Array {
  const out = new Uint8Array(sizeOf(item));
  write(out, 0, item);
  return out;
}

function sizeOf(item: Item): number {
  if (typeof item === "bigint") return 1 + digitsOf(item);

  const content = Array.isArray(item) ? item.reduce<number>((sum, each) => sum + sizeOf(each), 0) : abytes(item).length;
  return 1 + digitsOf(BigInt(item.length)) + content;
}

/** Returns the position after the item. */
function write(out: Uint8Array, at: number, item: Item): number {
  if (typeof item === "bigint") return writeHead(out, at, integerType, item);

  const start = writeHead(out, at, Array.isArray(item) ? listType : bytesType, BigInt(item.length));
  if (Array.isArray(item)) return item.reduce<number>((next, each) => write(out, next, each), start);
  out.set(item, start);
  return start + item.length;
}

/** Decodes exactly one item. It throws unless `encode` gives the same bytes. */
export function decode(data: Uint8Array): Item {
  let at = 0;

  /** Returns the position of the bytes that it has passed. */
  function pass(count: number): number {
    if (count > data.length - at) throw new TypeError("the encoding ends too early");
    at += count;
    return at - count;
  }

  function next(depth: number): Item {
    const first = data[pass(1)]!;
    const type = first >> 5;
    const short = first & 31;
    const digits = short < 24 ? 0 : 2 ** (short - 24);
    let n = digits === 0 ? BigInt(short) : 0n;
    for (let i = pass(digits); i < at; i++) n = (n << 8n) | BigInt(data[i]!);
    if (digitsOf(n) !== digits) throw new TypeError("a number is not in its shortest form");

    if (type === integerType) return n;
    if (type === bytesType) return data.slice(pass(Number(n)), at);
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
