// Checks of the values that programs pass, which in JavaScript can be anything. Each error or warning names its argument.
import { utf8ToBytes } from "@noble/hashes/utils.js";

import { parseAddress } from "./address.js";
import { reason } from "./errors.js";

export function warn(text: string): void {
  console.warn(`posnet: warning: ${text}`);
}

/** A value for a message. JSON would print NaN as null, and throw for a bigint. */
export function shown(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (value instanceof Uint8Array) return "a byte array";
  return Object(value) === value ? "an object" : String(value);
}

export function isUnset(value: unknown): value is undefined | null {
  return value === undefined || value === null;
}

/** The error does not show the value, which may be a secret. */
export function wrongType(argument: string, value: unknown, expected: string): TypeError {
  const found = isUnset(value) ? String(value) : `of type ${typeof value}`;
  return new TypeError(`\`${argument}\` is ${found}: give ${expected}`);
}

export function asText(argument: string, value: unknown): string {
  if (typeof value !== "string") throw wrongType(argument, value, "a string");
  return value;
}

export function asObject<T>(argument: string, value: T): T {
  if (Object(value) !== value) throw wrongType(argument, value, "an object");
  return value;
}

/** An address in small letters. */
export function asAddress(argument: string, value: string): string {
  try {
    parseAddress(value);
  } catch (cause) {
    throw new TypeError(`\`${argument}\`: ${reason(cause)}`, { cause });
  }
  return value.toLowerCase();
}

export function addressOfSigner(signer: { address: string }): string {
  return asAddress("signer.address", asObject("signer", signer).address);
}

export function asMemo(value: unknown): Uint8Array {
  return utf8ToBytes(asText("memo", value ?? ""));
}

/** A time in RFC 3339. The objects of date libraries will do, if they have `toISOString`. */
export function asTime(argument: string, value: Date | undefined): string | undefined {
  if (isUnset(value)) return undefined;

  try {
    return asText(argument, value.toISOString());
  } catch (cause) {
    throw new TypeError(`\`${argument}\` is ${shown(value)}: give a valid Date`, { cause });
  }
}

/** A `timeout` in milliseconds. The environment gives it as a string. */
export function asTimeout(given: unknown, usual: number): number {
  if (isUnset(given)) return usual;

  const isNumeric = ["number", "bigint", "string"].includes(typeof given);
  if (isNumeric && Number(given) > 0) return Math.ceil(Number(given));

  warn(`\`timeout\` is ${shown(given)}, so the limit stays ${usual} ms: give a number of milliseconds above 0`);
  return usual;
}

/** Warns of the options of a list that never reach the nodes, which check all others. */
export function warnOfEmptyOptions(options: object): void {
  for (const [name, value] of Object.entries(options)) {
    const selects = ["accounts", "assets"].includes(name);
    const selectsNothing = selects && (!value || String(value) === "");

    const isText = ["cursor", "blockHash", "direction", "order"].includes(name);
    const isDropped = isText && !value && !isUnset(value) && value !== "";
    if (selectsNothing || isDropped) warn(`\`${name}\` is empty, so its default applies: give a value, or omit it`);
  }
}
