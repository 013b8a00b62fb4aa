import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";

import { connect } from "../dist/index.js";
import { sleep } from "../dist/time.js";
import { FakeChain } from "./fake-chain.js";
import { FakeClock } from "./fake-clock.js";

/** By host name, in milliseconds. */
const delays: Record<string, number> = { off: 3_600_000, far: 1_000, farther: 1_300 };

class DelayedChain extends FakeChain {
  override status = { height: 0 };

  protected override async respond(url: URL, init: RequestInit): Promise<Response> {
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
  assert.deepEqual([await timeSurvey(), await timeSurvey()], [400, 0]);
  await clock.advance(60_000);
  assert.equal(await timeSurvey(), 400);
  assert.deepEqual(named, ["http://off"]);
});

test("a node that has just timed out is not awaited again", async (t) => {
  const { named, timeSurvey } = await start(t, "off", "near");
  assert.equal(await timeSurvey(), 0);
  assert.deepEqual(named, ["http://off"]);
});

test("a slow link makes no node late", async (t) => {
  const { named, timeSurvey } = await start(t, "far", "farther");
  await timeSurvey();
  assert.deepEqual(named, []);
});
