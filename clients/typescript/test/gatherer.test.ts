import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";

import { Gatherer, type Member } from "../dist/gatherer.js";
import { FakeClock, settle } from "./fake-clock.ts";

type Call = Member & { name: string };

/** A shared request, or the requests of a call that is alone. */
interface Sent {
  names: string;
  signal?: AbortSignal;
  end(): void;
  fail(): void;
}

function start(t: TestContext) {
  const clock = new FakeClock(t);
  const sent: Sent[] = [];
  const request = (fields: Omit<Sent, "end" | "fail">) =>
    new Promise<void>((end, reject) => sent.push({ ...fields, end, fail: () => reject(new Error("lost")) }));

  const gatherer = new Gatherer<string, Call, string>({
    mostCalls: 4,
    mostSize: 10,
    async send(_key, calls, signal) {
      await request({ names: calls.map(({ name }) => name).join(""), signal });
      return calls.map(({ name }) => name.toUpperCase());
    },
  });
  const join = (name: string, { key = "queue", size = 1, time = 1000 } = {}) =>
    gatherer.join(key, { name, size, deadline: Date.now() + time }, () => request({ names: name }));

  return { clock, sent, gatherer, join, names: () => sent.map(({ names }) => names) };
}

test("calls that arrive together share a request at once, and each gets its own answer", async (t) => {
  const { clock, sent, gatherer, join, names } = start(t);
  const results = Promise.all([join("a"), join("b")]);
  await settle();
  assert.deepEqual(names(), ["ab"]);

  sent[0]!.end();
  assert.deepEqual(await results, [{ shared: "A" }, { shared: "B" }]);
  assert.deepEqual([gatherer.queues, clock.timers.size], [0, 0]);
});

test("a lone call makes its own requests at once, and later calls wait for their end", async (t) => {
  const { sent, join, names } = start(t);
  const lone = join("a");
  await settle();
  void join("b");
  await settle();
  void join("c");
  await settle();
  assert.deepEqual(names(), ["a"]);

  sent[0]!.end();
  assert.deepEqual(await lone, { own: undefined });
  assert.deepEqual(names(), ["a", "bc"]);
});

test("a group waits for at most 10 ms after its oldest call", async (t) => {
  const { clock, join, names } = start(t);
  void join("a");
  await settle();
  void join("b");
  await clock.advance(9);
  void join("c");
  await settle();
  assert.deepEqual(names(), ["a"]);

  await clock.advance(1);
  assert.deepEqual(names(), ["a", "bc"]);
});

test("a full group does not wait, and no group exceeds a limit", async (t) => {
  const { join, names } = start(t);
  for (const name of "abcd") void join(name);
  for (const name of "efg") void join(name, { size: 4 });
  void join("h", { size: 6 });
  void join("i");
  await settle();
  assert.deepEqual(names(), ["abcd", "ef", "gh"]);
});

test("queues do not wait for each other", async (t) => {
  const { join, names } = start(t);
  void join("a");
  await settle();
  void join("b", { key: "other" });
  await settle();
  assert.deepEqual(names(), ["a", "b"]);
});

test("a call whose deadline comes before its request is not sent", async (t) => {
  const { clock, join, names } = start(t);
  void join("a");
  await settle();
  const late = join("b", { time: 5 });
  for (const name of "cd") void join(name);

  await clock.advance(10);
  assert.deepEqual([await late, names()], [{ shared: undefined }, ["a", "cd"]]);
});

test("a request ends only when all its calls have left, and leaves nothing behind", async (t) => {
  const { clock, sent, gatherer, join } = start(t);
  const [early, late] = [join("a", { time: 100 }), join("b", { time: 200 })];

  await clock.advance(100);
  assert.deepEqual([await early, sent[0]!.signal!.aborted], [{ shared: undefined }, false]);

  const unsent = join("c", { time: 5 });
  await clock.advance(100);
  assert.deepEqual([await late, await unsent], [{ shared: undefined }, { shared: undefined }]);
  assert.deepEqual([sent.length, sent[0]!.signal!.aborted, gatherer.queues, clock.timers.size], [1, true, 0, 0]);
  sent[0]!.fail();
});

test("a failed request gives no answers, and only a lone call gets the error", async (t) => {
  const { sent, gatherer, join } = start(t);
  const results = Promise.all([join("a"), join("b")]);
  await settle();
  sent[0]!.fail();
  assert.deepEqual(await results, [{ shared: undefined }, { shared: undefined }]);

  const lone = join("c");
  await settle();
  sent[1]!.fail();
  await assert.rejects(lone, /lost/);
  assert.equal(gatherer.queues, 0);
});
