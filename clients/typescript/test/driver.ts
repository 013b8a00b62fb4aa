// The driver through which hack/conformance tests this client. Its README describes the requests and responses.
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";

import { ApprovalFile, connect, Key, PosnetError } from "@posnet/client";
import type { Deal, EntryOptions, EntryPage, Network, Paid, Signer } from "@posnet/client";
import { fileOutbox } from "@posnet/client/node";

import { grace } from "../dist/nodes.js";

interface Config {
  nodes: string[];
  outbox?: string;
  keyFile?: string;
  address: string;
  signerURL?: string;
  token?: string;
  genesisHash?: string;
  timeoutMs: number;
}

type Part = { from?: string; to: string; asset?: string; amount: string; memo?: string; again?: boolean };
type Named = { name: string; for?: string; memo?: string; parts?: Part[] };
type Pay = { op: "pay"; timeoutMs?: number } & Named & Part;
type Deals = { op: "deal" | "cancel" | "propose" | "proposeCancellations" } & Named;
type Files = { op: "approve" | "send"; file: string; for?: string; name?: string };
type Merge = { op: "merge"; files: string[] };
type Lookup = { op: "lookup"; name: string; for?: string };
type Asset = { op: "asset"; asset: string };
type Balance = { op: "balance"; address: string };
type Books = {
  op: "entries" | "followEntries" | "balances";
  accounts?: string[];
  assets?: string[];
  cursor?: string;
  blockHash?: string;
  limit?: number;
  order?: "desc";
  count?: number;
};
type Request = { id: number } & (Pay | Deals | Files | Merge | Lookup | Asset | Balance | Books);

const config = JSON.parse(process.argv[2]!) as Config;
const outbox = config.outbox ? fileOutbox(config.outbox) : undefined;
let connection: Promise<Network> | undefined;

const firstTimeout = process.env.POSNET_TEST_FIRST_TIMEOUT_MS;
if (firstTimeout) {
  grace.first = Number(firstTimeout);
  grace.spare = grace.first;
  grace.longest = Math.max(grace.longest, grace.first);
}

/** Connects at the first request, and again at the next one if that failed. */
function network(): Promise<Network> {
  const options = { timeout: config.timeoutMs, token: config.token, genesisHash: config.genesisHash || undefined, outbox };
  connection ??= connect(config.nodes, options).catch((error: unknown) => {
    connection = undefined;
    throw error;
  });
  return connection;
}

function signer(): Signer {
  const { signerURL, address, keyFile } = config;
  if (!signerURL) return Key.fromPEM(readFileSync(keyFile!, "utf8"));

  return {
    address,
    async sign(message) {
      const response = await fetch(signerURL, { method: "POST", body: Buffer.from(message) });
      if (response.status !== 200) throw new Error(`the signer answered ${response.status}`);
      return new Uint8Array(await response.arrayBuffer());
    },
  };
}

function describe(error: unknown): { code: string; message: string } {
  return { code: error instanceof PosnetError ? error.code : "", message: String(error) };
}

function partOf({ from, to, asset, amount, memo, again }: Part): Deal["parts"][number] {
  return { from: from || undefined, to, asset: asset || undefined, amount: BigInt(amount), memo, again };
}

function dealOf(request: Named): Deal {
  return { once: request.name, for: request.for || undefined, memo: request.memo, parts: request.parts?.map(partOf) ?? [] };
}

function queryOf({ accounts, assets, cursor, blockHash, limit }: Books): EntryOptions {
  return { accounts, assets, cursor, blockHash, limit };
}

/** Reports the result of a payment, or of a cancellation, which returns nothing. */
async function outcome(call: () => Promise<Paid | void>): Promise<object> {
  try {
    const paid = await call();
    return paid ? { result: "paid", txId: paid.id, height: paid.height, earlier: paid.earlier } : { result: "cancelled" };
  } catch (error) {
    const failure = describe(error);
    const results: Record<string, string> = { not_known: "unknown", cancelled: "cancelled" };
    return { result: results[failure.code] ?? "refused", ...failure };
  }
}

async function approve(net: Network, request: Files): Promise<object> {
  const file = await net.approve(signer(), ApprovalFile.parse(request.file), { for: request.for || undefined, once: request.name });
  return describeFile(net, file);
}

async function describeFile(net: Network, file: ApprovalFile): Promise<object> {
  const missing = (await net.missing(file)).reduce((sum, { more }) => sum + more, 0);
  return { result: "ok", file: String(file), missing };
}

async function balance(net: Network, { address }: Balance): Promise<object> {
  const account = await net.account(address);
  return { result: "ok", balance: String(account.balance), height: account.height };
}

async function entries(pages: AsyncIterable<EntryPage>, count = Infinity): Promise<object> {
  const rows: object[] = [];
  let last: EntryPage | undefined;
  for await (last of pages) {
    for (const { id, kind, account, asset, amount } of last.entries) {
      rows.push({ id, kind, account, asset, amount: String(amount) });
    }
    if (rows.length >= count) break;
  }
  return { result: "ok", rows, cursor: last?.next, blockHash: last?.blockHash };
}

async function balances(net: Network, { accounts, assets, limit }: Books): Promise<object> {
  const rows: object[] = [];
  for await (const page of net.balances({ accounts, assets, limit })) {
    for (const { account, asset, amount } of page.balances) rows.push({ account, asset, amount: String(amount) });
  }
  return { result: "ok", rows };
}

async function run(request: Request): Promise<object> {
  try {
    const net = await network();
    switch (request.op) {
      case "pay": {
        const name = { once: request.name, for: request.for || undefined };
        const { to, amount, memo, again } = partOf(request);
        const signal = request.timeoutMs ? AbortSignal.timeout(request.timeoutMs) : undefined;
        return await outcome(() => net.pay(signer(), { ...name, to, asset: request.asset!, amount, memo, again, signal }, outbox));
      }
      case "deal":
        return await outcome(() => net.payDeal(signer(), dealOf(request), outbox));
      case "cancel":
        return await outcome(() => net.cancel(signer(), { once: request.name, for: request.for || undefined }, outbox));
      case "send":
        return await outcome(() => net.send(ApprovalFile.parse(request.file), { once: request.name }));
      case "propose": {
        const file = await net.propose({ ...dealOf(request), for: request.for || config.address });
        return { result: "ok", file: String(file) };
      }
      case "proposeCancellations": {
        const files = await net.proposeCancellations({ once: request.name, for: request.for || config.address });
        return { result: "ok", files: files.map(String) };
      }
      case "approve":
        return await approve(net, request);
      case "merge":
        return await describeFile(net, await net.merge(request.files.map((text) => ApprovalFile.parse(text))));
      case "lookup": {
        const { status, id, height, reason, stopped } = await net.lookup(request.for || config.address, request.name);
        return { result: "ok", status, txId: id, height, reason, stopped };
      }
      case "asset": {
        const { issuer, decimals } = await net.asset(request.asset);
        return { result: "ok", address: issuer, decimals };
      }
      case "balance":
        return await balance(net, request);
      case "entries":
        return await entries(net.entries({ ...queryOf(request), order: request.order }));
      case "followEntries": {
        const signal = AbortSignal.timeout(config.timeoutMs);
        return await entries(net.followEntries({ ...queryOf(request), assets: request.assets!, signal }), request.count ?? 0);
      }
      case "balances":
        return await balances(net, request);
    }
  } catch (error) {
    const sends = ["pay", "deal", "cancel", "send"].includes(request.op);
    return { result: sends ? "unknown" : "error", ...describe(error) };
  }
}

async function respond(request: Request): Promise<void> {
  const line = JSON.stringify({ id: request.id, ...(await run(request)) });
  await new Promise((written) => process.stdout.write(`${line}\n`, written));
}

const responses: Promise<void>[] = [];
for await (const line of createInterface(process.stdin)) {
  if (line.trim()) responses.push(respond(JSON.parse(line) as Request));
}
await Promise.all(responses);
process.exit(); // an abandoned request to the signer may still be open
