// The driver through which hack/conformance tests this client. Its README describes the requests and responses.
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";

import { connect, type EntryPage, Key, type Network, PosnetError, type Signer } from "@posnet/client";
import { fileOutbox } from "@posnet/client/node";

interface Config {
  nodes: string[];
  outbox: string;
  keyFile?: string;
  address: string;
  signerURL?: string;
  token?: string;
  genesisHash?: string;
  timeoutMs: number;
}

type Pay = { op: "pay"; name: string; to: string; amount: string; memo?: string };
type Balance = { op: "balance"; address: string };
type Follow = { op: "follow"; address: string; cursor?: string; count: number };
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
type Request = { id: number } & (Pay | Balance | Follow | Books);

const config = JSON.parse(process.argv[2]!) as Config;
const outbox = fileOutbox(config.outbox);
let connection: Promise<Network> | undefined;

/** Connects at the first request, and again at the next one if that failed. */
function network(): Promise<Network> {
  const options = { timeout: config.timeoutMs, token: config.token, genesisHash: config.genesisHash || undefined };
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

async function pay(net: Network, { name, to, amount, memo }: Pay): Promise<object> {
  try {
    const paid = await net.pay(signer(), { once: name, to, amount: BigInt(amount), memo }, outbox);
    return { result: "paid", txId: paid.id };
  } catch (error) {
    const failure = describe(error);
    const results: Record<string, string> = { not_known: "unknown", cancelled: "cancelled" };
    return { result: results[failure.code] ?? "refused", ...failure };
  }
}

async function balance(net: Network, { address }: Balance): Promise<object> {
  const account = await net.account(address);
  return { result: "ok", balance: String(account.balance), height: account.height };
}

async function follow(net: Network, { address, cursor, count }: Follow): Promise<object> {
  const events: { cursor: string; txId: string }[] = [];
  try {
    const signal = AbortSignal.timeout(config.timeoutMs);
    for await (const event of net.follow({ accounts: [address], cursor, signal })) {
      if (event.event === "tx") events.push({ cursor: event.id, txId: event.data.tx.id });
      if (events.length >= count) break;
    }
    return { result: "ok", events };
  } catch (error) {
    return { result: "error", events, ...describe(error) };
  }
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

async function balances(net: Network, request: Books): Promise<object> {
  const rows: object[] = [];
  for await (const page of net.balances(request)) {
    for (const { account, asset, amount } of page.balances) rows.push({ account, asset, amount: String(amount) });
  }
  return { result: "ok", rows };
}

async function run(request: Request): Promise<object> {
  try {
    const net = await network();
    switch (request.op) {
      case "pay":
        return await pay(net, request);
      case "balance":
        return await balance(net, request);
      case "follow":
        return await follow(net, request);
      case "entries":
        return await entries(net.entries(request));
      case "followEntries": {
        const signal = AbortSignal.timeout(config.timeoutMs);
        return await entries(net.followEntries({ ...request, signal }), request.count ?? 0);
      }
      case "balances":
        return await balances(net, request);
    }
  } catch (error) {
    return { result: request.op === "pay" ? "unknown" : "error", ...describe(error) };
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
