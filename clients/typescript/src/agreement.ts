// Who must agree to a transaction, and with which keys. The rules are in docs/protocol.md.
import { accountQuestion } from "./answers.js";
import type { Approval, MissingApprovals } from "./api.js";
import { type Asset, assetQuestion } from "./asset.js";
import * as cbor from "./cbor.js";
import type { Request } from "./nodes.js";
import { paymentsOf } from "./parts.js";
import { addressIn, type Body } from "./transaction.js";

const adminKinds = ["register", "decide", "issue", "freeze", "take"];

export type Ask = <T>(question: Omit<Request<T>, "deadline">) => Promise<T>;

/** What is missing while a transaction has no approval. */
export type Agreement = MissingApprovals[];

export async function readAgreement(ask: Ask, tx: Body): Promise<Agreement> {
  const levels = new Map<string, "pay" | "admin">([[tx.from, adminKinds.includes(tx.kind) ? "admin" : "pay"]]);
  const assets = await readAssets(ask, tx);
  for (const { from, asset } of paymentsOf(tx)) {
    const mints = assets.get(asset)?.issuer === from;
    levels.set(from, mints ? "admin" : (levels.get(from) ?? "pay"));
  }
  if (tx.kind === "keys") levels.set(tx.to, "admin");

  const agreement: Agreement = [];
  for (const [account, level] of levels) {
    const { keys } = await ask(accountQuestion(account));
    agreement.push({ account, level, more: keys?.[level] ?? 1, keys: keys?.keys ?? [account] });
  }
  if (tx.kind === "keys") agreement.push(newKeys(tx));
  return agreement;
}

/** The records of the assets that a transaction pays, without POS, by number. */
export async function readAssets(ask: Ask, tx: Body): Promise<Map<bigint, Asset>> {
  const assets = new Map<bigint, Asset>();
  for (const { asset } of paymentsOf(tx)) {
    if (asset !== 0n && !assets.has(asset)) assets.set(asset, await ask(assetQuestion(asset)));
  }
  return assets;
}

/** Whether an approval of this key for this account counts. Nodes refuse a transaction with any other. */
export function counts(agreement: Agreement, { account, key }: Omit<Approval, "signature">): boolean {
  return agreement.some((quorum) => quorum.account === account && quorum.keys.includes(key));
}

export function stillMissing(agreement: Agreement, approvals: readonly Approval[]): MissingApprovals[] {
  return agreement.flatMap((quorum) => {
    const signed = approvals.filter(({ account }) => account === quorum.account).map(({ key }) => key);
    const keys = quorum.keys.filter((key) => !signed.includes(key));
    const more = quorum.more - (quorum.keys.length - keys.length);
    return more > 0 ? [{ ...quorum, more, keys }] : [];
  });
}

function newKeys(tx: Body): MissingApprovals {
  const [, change] = cbor.list(cbor.decode(tx.payload ?? new Uint8Array()), 2);
  const [, admin, keys] = cbor.list(change, 3);
  const more = Number(cbor.integer(admin));
  return { account: tx.to, level: "admin", new: true, more, keys: cbor.list(keys).map(addressIn) };
}
