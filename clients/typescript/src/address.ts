// Addresses are public keys in bech32m (BIP 350) with the prefix "pos".
import { Recent } from "./recent.js";

const prefix = "pos";
const letters = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
const generator = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];
const bech32m = 0x2bc830a3;
const checksumLetters = 6;

const expandedPrefix = [...prefix].map((c) => c.charCodeAt(0) >> 5).concat(0, [...prefix].map((c) => c.charCodeAt(0) & 31));

// One payment converts each of its addresses many times.
const mostCached = 1024;
const keysByAddress = new Recent<string, Uint8Array>(mostCached);
const addressesByKey = new Recent<string, string>(mostCached);

function checksum(values: number[]): number {
  let sum = 1;
  for (const value of [...expandedPrefix, ...values]) {
    const top = sum >>> 25;
    sum = ((sum & 0x1ffffff) << 5) ^ value;
    for (let bit = 0; bit < generator.length; bit++) {
      if ((top >>> bit) & 1) sum ^= generator[bit]!;
    }
  }
  return sum;
}

/** Writes the bits of values of one width as values of another. What is left over at the end is returned beside. */
function regroup(values: Iterable<number>, from: number, to: number): { out: number[]; rest: number; bits: number } {
  const out: number[] = [];
  let rest = 0;
  let bits = 0;
  for (const value of values) {
    rest = (rest << from) | value;
    bits += from;
    while (bits >= to) {
      bits -= to;
      out.push(rest >>> bits);
      rest &= (1 << bits) - 1;
    }
  }
  return { out, rest, bits };
}

/** The address of a public key. */
export function formatAddress(publicKey: Uint8Array): string {
  const bytes = String.fromCharCode(...publicKey);
  return addressesByKey.get(bytes) ?? addressesByKey.set(bytes, encode(publicKey));
}

/** The public key of an address. A mistyped character is always noticed. */
export function parseAddress(address: string): Uint8Array {
  const publicKey = keysByAddress.get(address) ?? keysByAddress.set(address, decode(address));
  return publicKey.slice();
}

function encode(publicKey: Uint8Array): string {
  const { out, rest, bits } = regroup(publicKey, 8, 5);
  if (bits > 0) out.push(rest << (5 - bits));
  const sum = checksum([...out, 0, 0, 0, 0, 0, 0]) ^ bech32m;
  for (let i = checksumLetters - 1; i >= 0; i--) out.push((sum >>> (5 * i)) & 31);
  return `${prefix}1${out.map((v) => letters[v]).join("")}`;
}

function decode(address: string): Uint8Array {
  if (typeof address !== "string") throw new TypeError(`a value of type ${typeof address} is not an address: give a string`);

  const wrong = (why: string) => new TypeError(`${JSON.stringify(address)} is not an address: ${why}; copy it again`);
  if (address !== address.toLowerCase() && address !== address.toUpperCase()) {
    throw wrong("it must be text in small letters");
  }
  const text = address.toLowerCase();
  if (!text.startsWith(`${prefix}1`)) throw wrong(`it must start with ${prefix}1`);
  const values = [...text.slice(prefix.length + 1)].map((c) => letters.indexOf(c));
  if (values.includes(-1)) throw wrong("it has a character that no address has");
  if (checksum(values) !== bech32m) throw wrong("a character is wrong or missing");
  const { out, rest } = regroup(values.slice(0, -checksumLetters), 5, 8);
  if (out.length !== 32 || rest !== 0) throw wrong("it is not of 32 bytes");
  return Uint8Array.from(out);
}
