// Says how the payment that has a name differs from the one that a caller asks for.
import type { Ask } from "./agreement.js";
import { formatFixed } from "./amount.js";
import { type Asset, assetQuestion, posAsset } from "./asset.js";
import { PosnetError } from "./errors.js";
import { type EncodedPart, paymentsOf, unmatchedPayments } from "./parts.js";
import type { Body } from "./transaction.js";

/** The error for a name that belongs to `existing`. `evidence` says where that was found. */
export async function conflict(ask: Ask, name: string, existing: Body, wanted: Body, evidence: string): Promise<PosnetError> {
  const fact = [...(await differences(ask, existing, wanted)), evidence].join("; ");
  return new PosnetError("other_payment", `"${name}" was given to another payment: ${fact}. To repeat that one, give its values`);
}

/** Of several payments that differ, only the first is described. */
async function differences(ask: Ask, existing: Body, wanted: Body): Promise<string[]> {
  const [had, asked] = [paymentsOf(existing).length, paymentsOf(wanted).length];
  if (had === 0 || asked === 0) return [`it is another transaction, of kind ${existing.kind}`];

  const found = had === asked ? [] : [`its number of payments is ${had}, not ${asked}`];
  const [old] = unmatchedPayments(existing, wanted);
  const [changed] = unmatchedPayments(wanted, existing);
  if (!old || !changed) return existing.from === wanted.from ? found : [...found, `its sender is ${existing.from}, not ${wanted.from}`];

  const [was, now] = await Promise.all([describe(ask, old), describe(ask, changed)]);
  const owner = had > 1 ? "one payment's" : "its";
  const differing = Object.keys(was).filter((field) => was[field] !== now[field]);
  return [...found, ...differing.map((field) => `${owner} ${field} is ${was[field]}, not ${now[field]}`)];
}

async function describe(ask: Ask, { from, to, asset, amount, memo }: EncodedPart): Promise<Record<string, string>> {
  // The conflict is certain even if no node shows the asset.
  const record: Pick<Asset, "asset" | "decimals"> | undefined =
    asset === 0n ? posAsset : await ask(assetQuestion(asset)).catch(() => undefined);

  return {
    payer: from,
    payee: to,
    asset: record?.asset ?? `number ${asset}`,
    amount: record ? `${formatFixed(amount, record.decimals)} ${record.asset}` : `${amount} base units`,
    memo: JSON.stringify(new TextDecoder("utf-8", { ignoreBOM: true }).decode(memo)),
  };
}
