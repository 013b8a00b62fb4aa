import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";

import type { TxFields } from "../dist/api.js";
import { connect, type Entry, Key, type Network, type Outbox, PosnetError } from "../dist/index.js";
import { sign } from "../dist/signed.js";
import { bodyOf } from "../dist/transaction.js";
import { chromium, inPage } from "./browser.ts";
import { type Devnet, LossyProxy, randomFrom, startDevnet } from "./devnet.ts";
import { temporaryDirectory, temporaryProject } from "./directory.ts";

const posnet = process.env.POSNET;
const options = posnet ? { timeout: 300_000 } : { skip: "POSNET names no posnet program; make clients-test builds one" };
const seed = Number(process.env.SEED || 1);
const orders = 105; // more than a page of `received` has

let devnet: Devnet;
let proxies: LossyProxy[] = [];
let direct: Network;
let lossy: Network;

before(async () => {
  if (!posnet) return;
  devnet = await startDevnet(posnet);
  const random = randomFrom(seed);
  for (const url of devnet.urls.slice(0, 3)) proxies.push(await LossyProxy.start(url, random));
  direct = await connect(devnet.urls);
  lossy = await connect(proxies.map((p) => p.url));
});

after(async () => {
  console.log(`SEED=${seed}; lost: ${JSON.stringify(proxies.map((p) => p.struck))}`);
  for (const p of proxies) p.stop();
  await devnet?.stop();
});

/** The database table of an earlier release. */
class Table implements Outbox {
  readonly rows = new Map<string, string>();

  get(name: string) {
    return this.rows.get(name);
  }
}

const newKey = () => Key.fromSeed(crypto.getRandomValues(new Uint8Array(32)));

/** A payment as the outbox keeps it, of which everything may be chosen. */
async function signedBy(key: Key, fields: Omit<TxFields, "kind" | "from">): Promise<string> {
  const { genesisHash } = (await (await fetch(`${devnet.urls[0]}/api/v1/status`)).json()) as { genesisHash: string };
  const signed = await sign(key, genesisHash, bodyOf({ kind: "transfer", from: key.address, ...fields }), Infinity);
  return JSON.stringify(signed.request);
}

async function received(address: string): Promise<Entry[]> {
  await devnet.caughtUp();
  const all = [];
  for await (const page of direct.entries({ accounts: [address], limit: 100 })) all.push(...page.entries);
  return all.filter(({ kind }) => kind === "received");
}

/** Does what the error says until the payment is known to be final. */
async function insist(net: Network, ...args: Parameters<Network["pay"]>) {
  for (;;) {
    try {
      return await net.pay(...args);
    } catch (error) {
      // On a busy machine, the time of a call may end before one request has passed the proxies.
      if (!(error instanceof PosnetError) || !["not_known", "unreachable"].includes(error.code)) throw error;
    }
  }
}

test("every order is paid once, and followed once, whatever is lost", options, async () => {
  const shop = newKey().address;
  const start = await position();

  const names = Array.from({ length: orders }, (_, i) => `order-${i}`);
  const paying = Promise.all(
    names.map((name) => insist(lossy, devnet.faucet, { to: shop, amount: "0.5", memo: name, asset: "POS", once: name })),
  );

  // The shop stops after every second page, and goes on from the last one that it has stored.
  const seen: Entry[] = [];
  let stored: { cursor: string; blockHash?: string } = { cursor: start };
  while (seen.length < orders) {
    let pages = 0;
    for await (const page of lossy.followEntries({ accounts: [shop], assets: ["POS"], limit: 10, ...stored })) {
      seen.push(...page.entries);
      stored = { cursor: page.next, blockHash: page.blockHash };
      if (++pages === 2 || seen.length >= orders) break;
    }
  }
  const paid = await paying;

  const entries = await received(shop);
  assert.deepEqual(entries.map(({ memo }) => memo).sort(), names.slice().sort());
  assert.deepEqual(seen, entries);
  assert.deepEqual(new Set(paid.map(({ id }) => id)), new Set(entries.map(({ transaction }) => transaction)));
  assert.equal((await direct.account(shop)).balance, 500_000n * BigInt(orders));
});

test("programs that pay one name at the same time pay once", options, async () => {
  const payment = { to: newKey().address, amount: 7n, asset: "POS", once: "shared" };
  const programs = await Promise.all([1, 2, 3].map(() => connect(devnet.urls)));
  const paid = await Promise.all([...programs, direct, direct].map((net) => net.pay(devnet.faucet, payment)));
  assert.equal(new Set(paid.map((p) => p.id)).size, 1);

  assert.equal((await direct.pay(devnet.faucet, payment)).earlier, true);
  await assert.rejects(direct.pay(devnet.faucet, { ...payment, amount: 8n }), { code: "other_payment" });
  assert.equal((await received(payment.to)).length, 1);
});

test("an invoice is paid once, unless a payment has `again`", options, async () => {
  const rent = { to: newKey().address, amount: 7n, asset: "POS", memo: "Rent" };
  const { id, height } = await direct.pay(devnet.faucet, { ...rent, once: "january" });

  const february = { once: "february", for: devnet.faucet.address, parts: [{ ...rent, memo: "tax" }, rent] };
  for (const call of [() => direct.payDeal(devnet.faucet, february), () => direct.propose(february)]) {
    await assert.rejects(call, { code: "invoice_paid", part: 1, height, message: new RegExp(id) });
  }

  const file = await direct.propose({ ...february, parts: [february.parts[0]!, { ...rent, again: true }] });
  await direct.send(await direct.approve(devnet.faucet, file));
  assert.equal((await direct.account(rent.to)).balance, 21n);
});

test("a cancelled name pays nothing, and NAME#1 is another name", options, async () => {
  const payment = { to: newKey().address, amount: 7n, asset: "POS", once: "cancelled" };
  await direct.cancel(devnet.faucet, { once: payment.once });
  await assert.rejects(direct.pay(devnet.faucet, payment), { code: "cancelled" });
  assert.equal((await direct.lookup(devnet.faucet.address, payment.once)).status, "cancelled");

  const first = { ...payment, once: "cancelled#1" };
  assert.deepEqual(await direct.pay(devnet.faucet, first), await direct.pay(devnet.faucet, first));
});

test("a payment is signed anew only when the first cannot happen", options, async () => {
  const key = newKey();
  const to = newKey().address;
  const table = new Table();
  await direct.pay(devnet.faucet, { to: key.address, amount: "10", asset: "POS", once: key.address }, table);

  // Stored and never sent, so that another payment takes its nonce.
  table.rows.set("first", await signedBy(key, { nonce: 1, to, amount: "1", fee: "1000", validUntil: 0 }));
  table.rows.set("second", await signedBy(key, { nonce: 1, to, amount: "2", fee: "1000", validUntil: 0 }));
  await direct.pay(key, { to, amount: 2n, asset: "POS", once: "second" }, table);
  await direct.pay(key, { to, amount: 1n, asset: "POS", once: "first" }, table);

  table.rows.set("late", await signedBy(key, { nonce: 2, to, amount: "3", fee: "1000", validUntil: 1 }));
  await direct.pay(key, { to, amount: 3n, asset: "POS", once: "late" }, table);
  const paid = (await received(to)).map(async ({ transaction, amount }) => {
    const answer = await fetch(`${devnet.urls[0]}/api/v1/transactions/${transaction}`);
    const { tx } = (await answer.json()) as { tx: TxFields };
    return [tx.nonce === 1, amount];
  });
  assert.deepEqual(await Promise.all(paid), [[true, 2n], [false, 1n], [false, 3n]]);
});

test("an equal payment with another name is another payment", options, async () => {
  const key = newKey();
  const to = newKey().address;
  const table = new Table();
  await direct.pay(devnet.faucet, { to: key.address, amount: "10", asset: "POS", once: key.address }, table);
  const cheap = await signedBy(key, { nonce: 1, to, amount: "4", fee: "1000", validUntil: 0 });
  table.rows.set("cheap", cheap);
  const paid = await direct.pay(key, { to, amount: 4n, asset: "POS", once: "cheap" }, table);
  table.rows.set("dear", await signedBy(key, { nonce: 1, to, amount: "4", fee: "2000", validUntil: 0 }));
  const payDear = () => direct.pay(key, { to, amount: 4n, asset: "POS", once: "dear" }, table);
  await assert.rejects(payDear(), { code: "not_known" });

  table.rows.set(`posnet-tx-${paid.id.slice(0, 32)}`, JSON.stringify({ ...JSON.parse(cheap), name: "cheap" }));
  assert.notEqual((await payDear()).id, paid.id);
  assert.equal((await received(to)).length, 2);
});

test("a payment that was refused goes on when the reason is gone", options, async () => {
  const poor = newKey();
  const to = newKey().address;
  await assert.rejects(direct.pay(poor, { to, amount: "1", asset: "POS", once: "poor" }), { code: "insufficient_balance" });
  await direct.pay(devnet.faucet, { to: poor.address, amount: "2", asset: "POS", once: "help" });
  await direct.pay(poor, { to, amount: "1", asset: "POS", once: "poor" });
  assert.equal((await received(to)).length, 1);
});

test("a quiet account has a position to come back to, which no other chain accepts", options, async () => {
  const to = newKey().address;
  const selection = { accounts: [to], assets: ["POS"] };
  const { value: quiet } = await lossy.followEntries(selection).next();
  assert.deepEqual(quiet.entries, []);

  const paid = await direct.pay(devnet.faucet, { to, amount: 1n, asset: "POS", once: "any" });
  for await (const page of lossy.followEntries({ ...selection, cursor: quiet.next, blockHash: quiet.blockHash })) {
    if (page.entries.length === 0) continue;
    assert.deepEqual(page.entries.map(({ transaction }) => transaction), [paid.id]);
    break;
  }
  await assert.rejects(direct.followEntries({ ...selection, cursor: "1.0.00000000" }).next(), { code: "other_chain" });
});

test("wrong input is refused before anything is sent", options, async () => {
  const to = newKey().address;
  const pay = (change: object) => direct.pay(devnet.faucet, { to, amount: "1", asset: "POS", once: "a", ...change });
  await assert.rejects(pay({ to: to.slice(0, -1) }), /copy it again/);
  await assert.rejects(pay({ amount: 1.5 }), /as a string/);
  await assert.rejects(pay({ amount: "0" }), /0.000001/);
  await assert.rejects(pay({ memo: "é".repeat(65) }), /128 bytes/);
  for (const once of ["", " \t", "posnet-tx-1"]) await assert.rejects(pay({ once }), /name/);
  for (const url of ["shop:secret@node.example", "http://shop:1/secret@node.example", "http://shop:secret@"]) {
    await assert.rejects(connect([url]), (error) => error instanceof TypeError && !error.message.includes("secret"));
  }
  await assert.rejects(connect(["node.example"]), /https:/);
  await assert.rejects(connect(["http://127.0.0.1:1"], { timeout: 200 }), { code: "unreachable" });
});

/** Returns the ID of a new asset of the faucet. */
async function issueEuros(outbox: string): Promise<string> {
  const flags = ["--key-file", devnet.faucetFile, "--node", devnet.urls.join(), "--outbox", outbox, "--wait", "-o", "json"];
  const { stdout } = await promisify(execFile)(posnet!, ["tx", "issue", "EURB", "--decimals", "2", ...flags]);
  await devnet.caughtUp();
  return (JSON.parse(stdout) as { asset: string }).asset;
}

test("the example of the README pays once when it runs twice at once, and again later", options, async (t) => {
  const shop = newKey().address;
  const [, example = ""] = /^```js\n(.*?)^```/ms.exec(readFileSync("README.md", "utf8")) ?? [];
  const script = example
    .replace(/http:\/\/127\.0\.0\.1:805(\d)/g, (_, i) => devnet.urls[Number(i)]!)
    .replace("EURB.812.3", await issueEuros(temporaryDirectory(t)))
    .replace(/pos1\w{58}/, shop);

  const directory = temporaryProject(t);
  const program = join(directory, "readme.mjs");
  writeFileSync(program, script);
  copyFileSync(devnet.faucetFile, join(directory, "customer.pem"));
  const run = async () => (await promisify(execFile)(process.execPath, [program], { cwd: directory })).stdout;

  const [first, second] = await Promise.all([run(), run()]);
  assert.match(first, /^paid in block \d+\nreceived 12\.5 for "order-5002"\n$/);
  assert.equal(second, first);
  assert.equal(await run(), first);
});

async function position(): Promise<string> {
  return (await direct.followEntries({ accounts: [newKey().address], assets: ["POS"] }).next()).value.next;
}

const noBrowser = process.env.CI || chromium ? {} : { skip: "missing here: these tests need Chromium (on Debian: apt-get install chromium)" };

test("a page on plain HTTP pays once", { ...options, ...noBrowser }, async () => {
  const to = newKey().address;
  const result = await inPage(`
    const { connect, Key } = await import("@posnet/client");
    const net = await connect(${JSON.stringify(proxies.map((p) => p.url))});
    const key = Key.fromPEM(${JSON.stringify(readFileSync(devnet.faucetFile, "utf8"))});
    const payment = { to: "${to}", amount: "2", asset: "POS", once: "page" };
    const ids = [(await net.pay(key, payment)).id, (await net.pay(key, payment)).id];
    return { ids, isSecureContext };
  `);
  const [payment, ...more] = await received(to);
  assert.deepEqual(more, []);
  assert.deepEqual(result, { ids: [payment!.transaction, payment!.transaction], isSecureContext: false });
});
