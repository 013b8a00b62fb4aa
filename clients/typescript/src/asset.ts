// Assets: their full names, their numbers, and their records.
import { parseAddress } from "./address.js";
import { expect, isCount } from "./answers.js";
import type * as api from "./api.js";
import { shown } from "./arguments.js";
import type { Question } from "./chain.js";

/** The record of an asset. Amounts are in its base units. */
export type Asset = Omit<api.Asset, "number" | "limit" | "outstanding"> & {
  number: bigint;
  limit: bigint;
  outstanding: bigint;
};

const fullName = /^([A-Za-z0-9]{1,12})\.([1-9][0-9]{0,14})\.(0|[1-9][0-9]{0,4})$/;

/** The number of an asset; that of POS is 0. Only a node can confirm that the asset has this name. */
export function assetNumber(asset: string): bigint {
  if (asset === "POS") return 0n;

  const [, name, height = "", index = ""] = fullName.exec(asset) ?? [];
  const fits = BigInt(height) < 1n << 48n && BigInt(index) < 1n << 16n;
  if (typeof asset !== "string" || !name || name.toUpperCase() === "POS" || !fits) {
    throw new TypeError(`${shown(asset)} is not an asset: write POS, or a full name such as EURB.812.3`);
  }
  return (BigInt(height) << 16n) | BigInt(index);
}

/** Asks for an asset by its full name or its number. */
export function assetQuestion(asset: string | bigint): Question<Asset> {
  return {
    path: `/assets/${asset}`,
    heightOf: ({ height }) => height,
    read(json) {
      const record = json as api.Asset;
      const number = assetNumber(record.asset);
      expect(asset === record.asset || asset === number, "asset");
      expect(isCount(record.height) && isCount(record.decimals), "height or decimals");
      parseAddress(record.issuer);
      return { ...record, number, limit: BigInt(record.limit), outstanding: BigInt(record.outstanding) };
    },
  };
}
