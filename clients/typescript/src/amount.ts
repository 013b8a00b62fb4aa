const unitsPerPOS = 1_000_000n;
export const largest = 1n << 60n;

/** The base units of an amount: a bigint has them already, a string is in POS, such as "1.5". */
export function units(amount: string | bigint): bigint {
  let value: bigint;
  if (typeof amount === "bigint") {
    value = amount;
  } else {
    const parts = typeof amount === "string" ? /^([0-9]+)(?:\.([0-9]{1,6}))?$/.exec(amount) : null;
    if (!parts) {
      throw new TypeError(`${JSON.stringify(amount)} is not an amount: write POS as a string with at most 6 decimals, such as "25" or "0.5"`);
    }
    value = BigInt(parts[1]! + (parts[2] ?? "").padEnd(6, "0"));
  }
  if (value < 0n || value > largest) {
    throw new RangeError(`${amount} is not an amount: it must be from 0 to ${pos(largest)} POS`);
  }
  return value;
}

/** Base units as people read them: 1500000n is "1.5". */
export function pos(units: bigint): string {
  const whole = units / unitsPerPOS;
  const part = (units % unitsPerPOS).toString().padStart(6, "0").replace(/0+$/, "");
  return part ? `${whole}.${part}` : `${whole}`;
}

/** The base units of an amount of an asset: "1.5" with 2 decimals is 150n. It never rounds. */
export function parseUnits(text: string, decimals: number): bigint {
  checkDecimals(decimals);
  const [, whole, fraction = ""] = /^([0-9]+)(?:\.([0-9]+))?$/.exec(text) ?? [];
  if (typeof text !== "string" || !whole || fraction.length > decimals) {
    throw new TypeError(`${JSON.stringify(text)} is not an amount: write a string with at most ${decimals} decimals`);
  }

  const value = BigInt(whole + fraction.padEnd(decimals, "0"));
  if (value > largest) throw new RangeError(`${text} is not an amount: it has more than 2^60 base units`);
  return value;
}

/** Signed base units of an asset, without trailing zeros: -150n with 2 decimals is "-1.5". */
export function formatUnits(amount: bigint, decimals: number): string {
  checkDecimals(decimals);
  if (amount < 0n) return `-${formatUnits(-amount, decimals)}`;

  const one = 10n ** BigInt(decimals);
  const fraction = (amount % one).toString().padStart(decimals, "0").replace(/0+$/, "");
  return fraction ? `${amount / one}.${fraction}` : `${amount / one}`;
}

function checkDecimals(decimals: number): void {
  if (!Number.isInteger(decimals) || decimals < 0 || decimals > 12) {
    throw new RangeError(`an asset has 0 to 12 decimals, not ${decimals}`);
  }
}
