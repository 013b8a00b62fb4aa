import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";

import { connect, Key, LossError } from "../dist/index.js";
import { grace } from "../dist/nodes.js";
import { idOf } from "../dist/transaction.js";
import { euro, FakeChain, genesisHash } from "./fake-chain.ts";
import { FakeClock } from "./fake-clock.ts";
import { nameless, outboxWith, payment } from "./payments.ts";
import { type Behaviour, SharingChain } from "./sharing-chain.ts";

const [acme, bob] = [1, 2].map((i) => Key.fromSeed(new Uint8Array(32).fill(i))) as [Key, Key];
const wage = { to: bob.address, amount: 5n, asset: "POS" };
const loss = { recovery: "cd".repeat(32), firstHeight: 4, emptyUntil: 9 };
const recovered = { "X-Losses": `1:${loss.recovery}` };
const unsynced = { "X-Node-Synced": "false" };

grace.spare = 60_000; // no node is late on a busy machine

type Headers = Record<string, string>;

/** A chain whose nodes add headers to their answers, by their host names. */
class DescribedChain extends FakeChain {
  headers: Record<string, Headers> = {};
  /** How many of its next requests the proxy of the node "new" answers with 502. */
  failures = 0;
  /** How many of the first transactions are gone once a recovered node answers. */
  loses = 0;

  protected override async respond(url: URL, init: RequestInit): Promise<Response> {
    if (url.hostname === "new" && this.failures-- > 0) return new Response("<html></html>", { status: 502 });

    const own = this.headers[url.hostname] ?? {};
    this.balance = url.hostname === "old" ? 7_000_000n : 9_000_000n;
    this.status = { height: 9, losses: own["X-Losses"] === recovered["X-Losses"] ? [loss] : undefined };
    if (this.loses && own["X-Losses"]) this.final.splice(0, this.loses);
    if (own["X-Losses"]) this.loses = 0;
    return withHeaders(await super.respond(url, init), own);
  }
}

function withHeaders(response: Response, headers: Headers): Response {
  for (const [name, value] of Object.entries(headers)) response.headers.set(name, value);
  return response;
}

async function start(t: TestContext, nodes = ["old", "new"]) {
  const chain = new DescribedChain(t);
  const net = await connect(nodes.map((node) => `http://${node}`), { token: "" });
  return { chain, net };
}

test("losses come from the node that has the most", async (t) => {
  const { chain, net } = await start(t);
  assert.deepEqual(await net.losses(), []);

  chain.headers = { old: { "X-Losses": "0" }, new: recovered };
  assert.deepEqual(await net.losses(), [loss]);
});

test("the answer of a node that is not synced is dropped when a later node shows a loss", async (t) => {
  const { chain, net } = await start(t);
  chain.headers = { old: unsynced, new: { ...recovered, ...unsynced } };
  assert.equal((await net.account(acme.address)).balance, 9_000_000n);
});

test("a refusal does not wait for a stale node that is behind", async (t) => {
  const clock = new FakeClock(t);
  const { chain, net } = await start(t);
  chain.headers = { old: { "X-Losses": "0" }, new: recovered };
  await net.losses();

  const refuse = (status: number, error: object, mark: Headers) =>
    Response.json({ error }, { status, headers: { "X-Genesis-Hash": genesisHash, ...mark } });
  t.mock.method(globalThis, "fetch", async (url: string) =>
    new URL(url).hostname === "old"
      ? refuse(503, { code: "unavailable", message: "behind", details: { minHeight: 9 } }, { "X-Losses": "0" })
      : refuse(410, { code: "pruned", message: "no" }, recovered),
  );
  await assert.rejects(clock.finish(net.entries({ cursor: "7.0.abababab" }).next()), { code: "pruned" });
});

test("all nodes are asked once before paying, and once about earlier payments", async (t) => {
  const { chain, net } = await start(t);
  const pay = () => net.pay(acme, { ...wage, once: "wages" });
  const surveyed = () => chain.requests.filter((path) => path === "/status").length;

  await pay();
  assert.equal(surveyed(), 2);
  await Promise.all([pay(), pay()]);
  await pay();
  assert.equal(surveyed(), 4);
});

// One failure is repeated in the survey. The surveys before paying and before reporting take two requests each.
for (const failures of [1, 4]) {
  test(`${failures} failed requests for a status do not hide that a payment is lost`, async (t) => {
    const { chain, net } = await start(t);
    const wages = { ...wage, once: "wages" };
    await (await connect(["http://old"], { token: "" })).pay(acme, wages);
    Object.assign(chain, { headers: { new: recovered }, loses: 1, failures });

    assert.equal((await net.pay(acme, wages)).earlier, false);
    assert.deepEqual([chain.sent.length, chain.final.length], [2, 1]);
  });
}

test("a node that is down stops no payment, and is asked again for each earlier one", async (t) => {
  const { chain, net } = await start(t);
  const pay = () => net.pay(acme, { ...wage, once: "wages" });
  chain.failures = 100;
  await pay();
  assert.equal((await pay()).earlier, true);

  Object.assign(chain, { headers: { new: recovered }, loses: 1, failures: 0 });
  assert.equal((await pay()).earlier, false);
});

test("a stored nonce that only a lost transaction has replaced gets no ticket", async (t) => {
  const { chain, net } = await start(t);
  const wages = { ...wage, once: "wages" };
  const body = { ...nameless.payment("wages"), nonce: 1n };
  const outbox = await outboxWith({ wages: body });

  chain.final.push({ ...body, amount: 6n });
  await net.pay(acme, { ...wage, once: "rent" });
  await net.pay(acme, { ...wage, once: "rent" }); // both surveys are recent now
  Object.assign(chain, { headers: { new: recovered }, loses: 2 });
  assert.equal((await net.pay(acme, wages, outbox)).id, idOf(body));
});

test("an asset is confirmed again after a loss", async (t) => {
  const { chain, net } = await start(t, ["new"]);
  await net.pay(acme, { ...wage, asset: euro, once: "first" });
  chain.headers = { new: recovered };
  await net.losses();
  await net.pay(acme, { ...wage, asset: euro, once: "second" });
  assert.equal(chain.requests.filter((path) => path.startsWith("/assets/")).length, 2);
});

test("a loss makes a connection forget that the chain has names", async (t) => {
  const { chain, net } = await start(t);
  await net.account(acme.address);
  Object.assign(chain, { headers: { new: recovered }, protocol: 3 });

  await assert.rejects(net.pay(acme, { ...wage, once: "wages" }), { code: "unknown_kind", message: /--upgrade 4@/ });
  assert.deepEqual(chain.refused, []);
});

test("a loss that only the refusal of a payment reveals gives the same remedy", async (t) => {
  const { chain, net } = await start(t, ["new"]);
  await net.account(acme.address);
  Object.assign(chain, { headers: { new: recovered }, protocol: 3 });
  await assert.rejects(net.pay(acme, { ...wage, once: "wages" }), { code: "unknown_kind", message: /--upgrade 4@/ });
});

for (const call of ["pay", "propose"]) {
  test(`an invoice that only a lost block has paid does not stop ${call}`, async (t) => {
    const { chain, net } = await start(t);
    await net.pay(acme, { ...wage, once: "first" }); // the survey before a payment is recent now
    Object.assign(chain, { final: [payment("january", { memo: "rent" })], headers: { new: recovered }, loses: 1, emptyBlocks: 9 });

    const rent = { once: "february", memo: "rent" };
    await (call === "pay" ? net.pay(acme, { ...wage, ...rent }) : net.propose({ ...rent, for: acme.address, parts: [wage] }));
  });
}

test("a batch of a node that is not synced makes no payment final", async (t) => {
  const clock = new FakeClock(t);
  const chain = new SharingChain(t);
  const cutOff: Behaviour = async (honest) => withHeaders(await honest(), unsynced);
  chain.behaviours.sharedSubmission = cutOff;
  chain.outcome = () => ({ status: "final", height: 1 });

  const net = await connect(["http://old", "http://new"], { token: "" });
  await clock.finish(Promise.all([..."abcd"].map((once) => net.pay(acme, { ...wage, once }))));
  assert.notEqual(chain.to("sharedSubmission").length, 0);
  assert.equal(chain.final.length, 4);
});

test("followers end with the first lost height and the cursor at which to resume", async (t) => {
  const { net } = await start(t);
  const error = { code: "cursor_ahead", message: "no", details: { firstLostHeight: 4, resume: "4.0.abababab" } };
  const headers = { "X-Genesis-Hash": genesisHash, ...recovered };
  t.mock.method(globalThis, "fetch", async () => Response.json({ error }, { status: 409, headers }));

  const cursor = "7.0.abababab";
  for (const follower of [net.followEntries({ cursor, assets: "*" }), net.entries({ cursor })]) {
    await assert.rejects(follower.next(), (thrown) => {
      assert.ok(thrown instanceof LossError);
      assert.deepEqual([thrown.code, thrown.firstLostHeight, thrown.resume], ["cursor_ahead", 4, "4.0.abababab"]);
      return true;
    });
  }
});
