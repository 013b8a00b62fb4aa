import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";

import { formatAddress } from "../dist/address.js";
import { configure } from "../dist/config.js";
import { connect, PosnetError } from "../dist/index.js";
import { invoicePaid } from "../dist/invoices.js";
import { Nodes } from "../dist/nodes.js";
import { sleep } from "../dist/time.js";
import { FakeChain, genesisHash } from "./fake-chain.ts";
import { FakeClock } from "./fake-clock.ts";

/** By host name, in milliseconds. */
const delays: Record<string, number> = { off: 3_600_000, late: 600, far: 1_000, farther: 1_300 };

class DelayedChain extends FakeChain {
  override status = { height: 0 };

  protected override async respond(url: URL, init: RequestInit): Promise<Response> {
    if (url.hostname === "down") throw new TypeError("fetch failed");
    if (url.hostname === "pruning" && !url.pathname.endsWith("/status")) {
      const headers = { "X-Genesis-Hash": genesisHash, "X-Losses": "0" };
      return Response.json({ error: { code: "pruned", message: "no" } }, { status: 410, headers });
    }
    const delay = delays[url.hostname];
    if (delay) await sleep(delay, init.signal!);
    return super.respond(url, init);
  }
}

async function start(t: TestContext, ...hosts: string[]) {
  const clock = new FakeClock(t);
  void new DelayedChain(t);
  const named: string[] = [];
  t.mock.method(console, "warn", (text: string) => named.push(/http:\S+/.exec(text)![0]));
  const net = await clock.finish(connect(hosts.map((host) => `http://${host}`), { token: "" }));

  const timeSurvey = async (): Promise<number> => {
    const began = clock.elapsed;
    await clock.finish(net.losses());
    return clock.elapsed - began;
  };
  return { clock, named, timeSurvey };
}

test("a silent spare is awaited briefly, and named once", async (t) => {
  const { clock, named, timeSurvey } = await start(t, "near", "off");
  assert.deepEqual([await timeSurvey(), await timeSurvey()], [350, 0]);
  await clock.advance(60_000);
  assert.equal(await timeSurvey(), 350);
  assert.deepEqual(named, ["http://off"]);
});

test("a node that has just timed out is not awaited again", async (t) => {
  const { named, timeSurvey } = await start(t, "off", "near");
  assert.equal(await timeSurvey(), 0);
  assert.deepEqual(named, ["http://off"]);
});

test("a slow link makes no node late, even if another fails at once", async (t) => {
  const { named, timeSurvey } = await start(t, "far", "farther", "down");
  await timeSurvey();
  assert.deepEqual(named, []);
});

test("a wait moves on to a silent spare only after its return", async (t) => {
  const { clock } = await start(t, "near");
  const nodes = new Nodes(configure(["http://near", "http://spare"], { token: "" }));
  const next = () => nodes.after(nodes.preferred).url;
  delays.spare = delays.off!;
  await clock.finish(nodes.survey(Infinity));
  await clock.advance(30_000);

  delays.spare = 100;
  assert.equal(next(), "http://near");
  await clock.advance(1_000);
  assert.equal(next(), "http://spare");
});

test("a silent first node costs a second once the chain is named, and then nothing", async (t) => {
  delays.dying = 0;
  const { clock, named } = await start(t, "near");
  const nodes = new Nodes(configure(["http://dying", "http://near"], { token: "" }));
  const first = nodes.preferred;
  const timeRead = async (): Promise<number> => {
    const began = clock.elapsed;
    await clock.finish(nodes.ask({ path: "/status", read: () => undefined, deadline: Infinity, first }));
    return clock.elapsed - began;
  };

  await timeRead();
  delays.dying = delays.off!;
  assert.deepEqual([await timeRead(), await timeRead()], [1_050, 0]);
  assert.deepEqual(named, ["http://dying"]);
});

test("a survey ends with the last call that is aborted, and the next call repeats it", async (t) => {
  const { clock } = await start(t, "near");
  const nodes = new Nodes(configure(["http://near", "http://off"], { token: "" }));
  const calls = [new AbortController(), new AbortController()];
  const ended = calls.map(({ signal }) => assert.rejects(nodes.findStaleNodes(Infinity, signal), { name: "AbortError" }));

  for (const [i, call] of calls.entries()) {
    await clock.advance(100);
    assert.notEqual(clock.timers.size, 0);
    call.abort();
    await ended[i];
  }
  await clock.advance(0);
  assert.equal(clock.timers.size, 0);

  await clock.finish(nodes.findStaleNodes(Infinity));
  assert.equal(clock.elapsed, 200 + 700);
});

test("an abort ends the request to a late node, and the next call asks that node again", async (t) => {
  const { clock } = await start(t, "near");
  const nodes = new Nodes(configure(["http://near", "http://far"], { token: "" }));
  const request = { path: "/status", read: () => undefined, deadline: Infinity };
  await clock.finish(nodes.findStaleNodes(Infinity));

  await assert.rejects(nodes.ask({ ...request, signal: AbortSignal.abort() }), { name: "AbortError" });
  await clock.advance(0);
  assert.equal(clock.timers.size, 0);

  await clock.finish(nodes.ask(request));
  await clock.advance(delays.far!);
  assert.equal(nodes.after(nodes.preferred).url, "http://far");
});

test("after an abort, a payment waits for the late node whose answer the abort has prevented", async (t) => {
  const { clock } = await start(t, "near");
  const nodes = new Nodes(configure(["http://near", "http://late"], { token: "" }));
  await clock.finish(nodes.findStaleNodes(Infinity));
  await assert.rejects(nodes.findStaleNodes(Infinity, AbortSignal.abort()), { name: "AbortError" });
  await clock.advance(5_000);

  await clock.finish(nodes.findStaleNodes(Infinity));
  assert.equal(nodes.after(nodes.preferred).url, "http://late");
});

test("the abort of another call sends no refused transaction to a silent node", async (t) => {
  const { clock } = await start(t, "near");
  const nodes = new Nodes(configure(["http://near", "http://off"], { token: "" }));
  const refuse = () => new PosnetError("frozen", "declined");
  const submission = { path: "/status", body: "{}", read: () => undefined, refuse, deadline: Infinity };
  const mayHaveAccepted: boolean[] = [];
  const round = (async () => {
    for await (const reply of nodes.round(submission, 0)) mayHaveAccepted.push(reply.kind === "outage" && reply.mayHaveAccepted);
  })();

  await clock.advance(100);
  nodes.probes.endIfAborted(AbortSignal.abort());
  await clock.finish(round);
  assert.deepEqual(mayHaveAccepted, [false, false]);
  assert.equal(clock.elapsed, 700);
});

test("a refusal does without the earlier payment in a pruned block, rather than wait for a silent node", async (t) => {
  const { clock } = await start(t, "near");
  const nodes = new Nodes(configure(["http://pruning", "http://off"], { token: "" }));
  const [from, to] = [formatAddress(new Uint8Array(32).fill(1)), formatAddress(new Uint8Array(32).fill(2))];
  const tx = { kind: "transfer", from, to, amount: 1n, nonce: 1n, fee: 0n, validUntil: 0n, memo: Uint8Array.of(55) } as const;
  for (const [height, want] of [[1, 1_050], [2, 0]] as const) {
    const began = clock.elapsed;
    const refusal = await clock.finish(invoicePaid({ nodes } as never, "may", tx, { part: 0, height }));
    assert.equal(clock.elapsed - began, want);
    assert.deepEqual([refusal.height, refusal.earlier], [height, undefined]);
  }
});

test("a program's own fetch gets each request, and is told not to cache", async (t) => {
  const { clock } = await start(t, "near");
  const modes: unknown[] = [];
  const viaProxy = (url: string, init: RequestInit) => {
    modes.push(init.cache);
    return fetch(url.replace("down", "near"), init);
  };
  await clock.finish(connect(["http://down"], { token: "", fetch: viaProxy }));
  assert.deepEqual(modes, ["no-store"]);
});
