import { shown } from "./arguments.js";

export const posDecimals = 6;
const thousands = /^[1-9][0-9]{0,2}\.[0-9]{3}$/;
export const largest = 1n << 60n;

/** The base units of an amount: a bigint has them already, a string is in POS, such as "1.5". */
export function units(amount: string | bigint): bigint {
  const value = typeof amount === "bigint" ? amount : parseUnits(amount, posDecimals);
  if (value < 0n || value > largest) {
    throw new RangeError(`${amount} is not an amount: it must be from 0 to ${pos(largest)} POS`);
  }
  return value;
}

/** Signed base units of POS as people read them: 1500000n is "1.5". */
export function pos(units: bigint): string {
  return formatUnits(units, posDecimals);
}

/**
 * The base units of an amount of an asset: "1.5" with 2 decimals is 150n. It never rounds. Surplus zeros are ignored, as
 * in "12.5000", unless the point could separate thousands, as in "12.500".
 */
export function parseUnits(text: string, decimals: number): bigint {
  checkDecimals(decimals);
  const [, whole, fraction = ""] = /^([0-9]+)(?:\.([0-9]+))?$/.exec(text) ?? [];
  const surplus = fraction.slice(decimals);
  if (typeof text !== "string" || !whole || /[1-9]/.test(surplus)) {
    throw new TypeError(`${shown(text)} is not an amount: write it as a string with at most ${decimals} decimals, such as "25"`);
  }
  if (surplus && thousands.test(text)) {
    const remedy = `write ${whole}${fraction} for thousands, or else at most ${decimals} decimals`;
    throw new TypeError(`${shown(text)} is not an amount: ${remedy}`);
  }

  const value = BigInt(whole + fraction.slice(0, decimals).padEnd(decimals, "0"));
  if (value > largest) throw new RangeError(`${text} is not an amount: it has more than 2^60 base units`);
  return value;
}

/** Signed base units of an asset, without trailing zeros: -150n with 2 decimals is "-1.5". */
export function formatUnits(amount: bigint, decimals: number): string {
  checkDecimals(decimals);
  if (typeof amount !== "bigint") throw new TypeError(`${shown(amount)} is not an amount: give base units as a bigint`);
  if (amount < 0n) return `-${formatUnits(-amount, decimals)}`;

  const one = 10n ** BigInt(decimals);
  const fraction = (amount % one).toString().padStart(decimals, "0").replace(/0+$/, "");
  return fraction ? `${amount / one}.${fraction}` : `${amount / one}`;
}

/** Base units for a message, with all decimals, so that nobody takes them for another unit: 1250n with 2 decimals is "12.50". */
export function formatFixed(amount: bigint, decimals: number): string {
  const [whole = "", fraction = ""] = formatUnits(amount, decimals).split(".");
  return decimals > 0 ? `${whole}.${fraction.padEnd(decimals, "0")}` : whole;
}

function checkDecimals(decimals: number): void {
  if (!Number.isInteger(decimals) || decimals < 0 || decimals > 12) {
    throw new RangeError(`an asset has 0 to 12 decimals, not ${shown(decimals)}`);
  }
}
