// Assets: their IDs, their numbers, and their records.
import { parseAddress } from "./address.js";
import { largest, posDecimals } from "./amount.js";
import { expect, isCount } from "./answers.js";
import type * as api from "./api.js";
import { shown } from "./arguments.js";
import type { Question } from "./chain.js";
import { noAddress } from "./transaction.js";

/** The record of an asset. Amounts are in its base units. */
export type Asset = Omit<api.Asset, "number" | "limit" | "outstanding"> & {
  number: bigint;
  limit: bigint;
  outstanding: bigint;
};

/** What never changes about POS. The chain has no record of it, and its issuer is the zero address. */
export const posAsset = { asset: "POS", name: "POS", number: 0n, decimals: posDecimals, control: "none", about: "" } as const;

const assetId = /^([A-Za-z0-9]{1,12})\.([1-9][0-9]{0,14})\.(0|[1-9][0-9]{0,4})$/;

/** The number of an asset; that of POS is 0. Only a node can confirm that the asset has this name. */
export function assetNumber(asset: string): bigint {
  if (asset === "POS") return 0n;

  const [, name, height = "", index = ""] = assetId.exec(asset) ?? [];
  const fits = BigInt(height) < 1n << 48n && BigInt(index) < 1n << 16n;
  if (typeof asset !== "string" || !name || name.toUpperCase() === "POS" || !fits) {
    throw new TypeError(`${shown(asset)} is not an asset: write POS, or an ID such as EURB.812.3`);
  }
  return (BigInt(height) << 16n) | BigInt(index);
}

export const posQuestion: Question<Asset> = {
  path: "/params",
  heightOf: ({ height }) => height,
  read(json) {
    const { height, supply = "0" } = json as api.Rules;
    expect(isCount(height), "height");
    return { ...posAsset, issuer: noAddress, limit: largest, outstanding: BigInt(supply), height };
  },
};

/** Asks for an asset other than POS by its ID or its number. */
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
