// Each argument gets each kind of value. One that is not valid there must give an error or a warning that names it.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";

import { ApprovalFile, checkProof, connect, formatUnits, hashFile, Key, type Network, parseUnits, pos, units } from "../dist/index.js";
import { fileOutbox } from "../dist/node/index.js";
import { temporaryDirectory } from "./directory.ts";
import { FakeChain, genesisHash } from "./fake-chain.ts";

const [acme, bob] = [1, 2].map((i) => Key.fromSeed(new Uint8Array(32).fill(i))) as [Key, Key];
const part = { to: bob.address, amount: 5n, asset: "POS" };
const payment = { ...part, once: "a" };
const deal = { once: "a", for: acme.address, parts: [part] };

const values = {
  unset: undefined,
  null: null,
  empty: "",
  bytes: Buffer.from("abc"),
  decimal: { toString: () => "1200.5" },
  float: 1200.5,
  negative: -1n,
  column: "1200.5000",
  nan: NaN,
  bool: false,
};

/** The argument's name as a pattern, the kinds of values that are valid, and a call with a value. */
type Row = [string, string, (value: never, net: Network) => unknown];

/** The warnings and the error of a call, one a line. */
async function complaints(t: TestContext, call: () => unknown): Promise<string> {
  const said: string[] = [];
  const warn = t.mock.method(console, "warn", (text: string) => said.push(text));
  try {
    await call();
  } catch (error) {
    said.push((error as Error).message);
  }
  warn.mock.restore();
  return said.join("\n");
}

async function check(t: TestContext, chain: FakeChain, rows: Row[]): Promise<void> {
  const wrong: string[] = [];
  for (const [pattern, valid, call] of rows) {
    for (const [kind, value] of Object.entries(values)) {
      chain.final.length = 0;
      const said = await complaints(t, async () => call(value as never, await chain.connect({ timeout: 60_000 })));

      const isNamed = new RegExp(pattern).test(said) && !/Cannot (read|destructure)|is not a function$/.test(said);
      const isRight = valid.split(" ").includes(kind) ? said === "" : isNamed;
      if (!isRight) wrong.push(`${call} with ${kind}: ${said}`);
    }
  }
  assert.deepEqual(wrong, []);
}

test("a wrong argument of a payment is named", async (t) => {
  const chain = new FakeChain(t);
  chain.balance *= 10n;
  const exchange = [part, { ...part, from: bob.address, to: acme.address }];
  const file = await (await chain.connect()).propose({ ...deal, parts: exchange });
  const inPart = (fields: object) => ({ ...deal, parts: [{ ...part, ...fields }] });

  await check(t, chain, [
    ["`signer", "", (signer, net) => net.pay(signer, payment)],
    ["`payment`|`asset`", "", (value, net) => net.pay(acme, value)],
    ["`outbox`", "unset null empty nan bool", (outbox, net) => net.pay(acme, payment, outbox)],
    ["`once`", "column", (once, net) => net.pay(acme, { ...payment, once })],
    ["`to`", "", (to, net) => net.pay(acme, { ...payment, to })],
    ["amount", "column", (amount, net) => net.pay(acme, { ...payment, amount })],
    ["asset", "", (asset, net) => net.pay(acme, { ...payment, asset })],
    ["`memo`", "unset null empty column", (memo, net) => net.pay(acme, { ...payment, memo })],
    ["`again`", "unset null bool", (again, net) => net.pay(acme, { ...payment, again })],
    ["`again`", "unset null bool", (again, net) => net.propose(inPart({ again }))],
    ["`for`", "unset null", (account, net) => net.pay(acme, { ...payment, for: account })],
    ["`timeout`", "unset null float column", (timeout, net) => net.pay(acme, { ...payment, timeout })],
    ["`deal`|`parts`", "", (value, net) => net.payDeal(acme, value)],
    ["`parts`", "", (parts, net) => net.payDeal(acme, { ...deal, parts })],
    ["`parts|`asset`", "", (value, net) => net.payDeal(acme, { ...deal, parts: [value] })],
    ["asset", "", (asset, net) => net.payDeal(acme, { ...inPart({ asset: undefined }), asset })],
    ["`memo`", "unset null empty column", (memo, net) => net.payDeal(acme, { ...deal, memo })],
    ["`from`", "unset", (from, net) => net.propose(inPart({ from }))],
    ["`to`", "", (to, net) => net.propose(inPart({ to }))],
    ["amount", "column", (amount, net) => net.propose(inPart({ amount }))],
    ["asset", "", (asset, net) => net.propose(inPart({ asset }))],
    ["`memo`", "unset null empty column", (memo, net) => net.propose(inPart({ memo }))],
    ["`for`", "", (account, net) => net.propose({ ...deal, for: account })],
    ["validFor", "unset", (validFor, net) => net.propose(deal, { validFor })],
    ["`signer", "", (signer, net) => net.cancel(signer, { once: "a" })],
    ["`name`|`once`", "", (name, net) => net.cancel(acme, name)],
    ["`name`|`for`", "", (name, net) => net.proposeCancellations(name)],
    ["`account`", "", (account, net) => net.lookup(account, "a")],
    ["name", "column", (name, net) => net.lookup(acme.address, name)],
    ["`signer", "", (signer, net) => net.approve(signer, file)],
    ["`for`", "unset null", (account, net) => net.approve(bob, file, { for: account })],
    ["`validUntil`", "unset null", (validUntil, net) => net.approve(bob, file, { validUntil })],
    ["file", "", (value, net) => net.approve(bob, value)],
    ["file", "", (value, net) => net.parts(value)],
    ["file", "", (value, net) => net.missing(value)],
    ["file", "", (value, net) => net.merge([file, value])],
    ["file", "", (value, net) => net.send(value)],
  ]);
});

test("a wrong argument of a connection or a conversion is named", async (t) => {
  const chain = new FakeChain(t);
  await check(t, chain, [
    ["URL", "", (url) => connect([url])],
    ["`timeout`", "unset null float column", (timeout) => chain.connect({ timeout })],
    ["`token`", "unset empty column", (token) => chain.connect({ token })],
    ["genesisHash", "unset", (genesisHash) => chain.connect({ genesisHash })],
    ["connectionDir", "unset null empty nan bool", (connectionDir) => chain.connect({ connectionDir })],
    ["`onOutage`", "unset null empty nan bool", (onOutage) => chain.connect({ onOutage })],
    ["amount", "column", (amount) => units(amount)],
    ["amount", "column", (amount) => parseUnits(amount, 2)],
    ["decimals", "", (decimals) => parseUnits("1", decimals)],
    ["amount", "negative", (amount) => pos(amount)],
    ["decimals", "", (decimals) => formatUnits(1n, decimals)],
    ["`text`|key file", "", (text) => Key.fromPEM(text)],
    ["seed", "", (seed) => Key.fromSeed(seed)],
    ["approval file", "", (text) => ApprovalFile.parse(text)],
    ["directory", "column", (path) => fileOutbox(path === values.column ? temporaryDirectory(t) : path)],
    ["`file`", "", (file) => hashFile(file)],
    ["proof", "", (text) => checkProof(text, genesisHash, genesisHash)],
  ]);
});

/** It refuses a list for each parameter that has one of the test's values, as a node does. */
class StrictChain extends FakeChain {
  protected override async respond(url: URL, init: RequestInit): Promise<Response> {
    if (!/(entries|balances)$/.test(url.pathname)) return super.respond(url, init);

    const headers = { "X-Genesis-Hash": genesisHash, "X-Losses": "0" };
    const [message] = [...url.searchParams].find(([, text]) => Object.values(values).map(String).includes(text)) ?? [];
    if (message) return Response.json({ error: { code: "bad_parameter", message } }, { status: 400, headers });

    const position = { height: 0, firstHeight: 1, blockHash: genesisHash, more: false };
    const next = url.pathname.endsWith("entries") ? "1.0.abababab" : undefined;
    return Response.json({ ...position, next, entries: [], balances: [] }, { headers });
  }
}

test("a wrong argument of a read is named, or reaches the node", async (t) => {
  await check(t, new StrictChain(t), [
    ["asset", "", (name, net) => net.asset(name)],
    ["address", "", (address, net) => net.account(address)],
    ["`accounts`", "", (accounts, net) => net.entries({ accounts }).next()],
    ["accounts", "", (account, net) => net.followEntries({ accounts: [account], assets: "*" }).next()],
    ["`since`", "unset null", (since, net) => net.entries({ since }).next()],
    ["`signal`", "unset null", (signal, net) => net.followEntries({ assets: "*", signal }).next()],
    ["asset", "", (assets, net) => net.entries({ assets }).next()],
    ["order", "unset null empty", (order, net) => net.entries({ order }).next()],
    ["`until`", "unset null", (until, net) => net.entries({ until }).next()],
    ["`fromHeight`", "unset", (fromHeight, net) => net.entries({ fromHeight }).next()],
    ["asset", "", (asset, net) => net.followEntries({ assets: [asset] }).next()],
    ["cursor", "unset null empty", (cursor, net) => net.followEntries({ assets: "*", cursor }).next()],
    ["blockHash", "unset null empty", (blockHash, net) => net.followEntries({ assets: "*", blockHash }).next()],
    ["`accounts`", "", (account, net) => net.balances({ accounts: [account] }).next()],
    ["limit", "unset null empty", (limit, net) => net.balances({ limit }).next()],
  ]);
});

test("a call's timeout replaces that of the connection", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect({ timeout: 60_000 });
  const timeout = 500;
  chain.stall = () => ({});

  const start = Date.now(); // of the test's own clock
  await assert.rejects(net.pay(acme, { ...payment, timeout }), { code: "not_known" });
  await assert.rejects(net.payDeal(acme, { ...deal, timeout }), { code: "not_known" });
  await assert.rejects(net.cancel(acme, { once: "a", timeout }), { code: "not_known" });
  assert.ok(Date.now() - start < 60_000);
});

test("nothing is paid, proposed or followed without an asset", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect();
  const bare = { ...part, asset: undefined as never };
  const mixed = { ...deal, parts: [part, bare] };

  for (const call of [net.pay(acme, { ...bare, once: "a" }), net.payDeal(acme, mixed), net.propose(mixed), net.followEntries(undefined as never).next()]) {
    await assert.rejects(call, { name: "TypeError", message: /`assets?`.*"POS"/ });
  }
  assert.deepEqual(chain.requests, ["/genesis"]);
});

test("POS is an asset too", async (t) => {
  const { asset, decimals, outstanding } = await (await new FakeChain(t).connect()).asset("POS");
  assert.deepEqual([asset, decimals, outstanding], ["POS", 6, 7n]);
});

test("a key that acts for the wrong account is told the account and the argument", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect();
  const carol = Key.fromSeed(new Uint8Array(32).fill(3));
  chain.keys.set(acme.address, [bob.address, carol.address]);
  await assert.rejects(net.approve(carol, await net.propose(deal)), { code: "not_asked", message: new RegExp(`\`for\`.*${acme.address}`) });

  chain.balance = 0n;
  await assert.rejects(net.pay(carol, payment), { message: new RegExp(`^${carol.address} has 0.000000 POS.*\`for\``) });
});
