import assert from "node:assert/strict";
import { existsSync, fstatSync, mkdirSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { join } from "node:path";
import { test, type TestContext } from "node:test";

import { Key } from "../dist/index.js";
import { fileOutbox } from "../dist/node/index.js";
import { inRounds, untilDone } from "../dist/node/shared-work.js";
import { temporaryDirectory } from "./directory.js";
import { FakeChain } from "./fake-chain.js";
import { settle } from "./fake-clock.js";

const options = { skip: process.platform === "win32" }; // it cannot sync a directory

/** Calls `sync` in place of each sync of a file or a directory. */
async function replaceSyncs(t: TestContext, sync: (of: "file" | "directory") => unknown): Promise<void> {
  const handle = await open(process.execPath);
  await handle.close();
  t.mock.method(Object.getPrototypeOf(handle) as FileHandle, "sync", async function (this: FileHandle) {
    await sync(fstatSync(this.fd).isDirectory() ? "directory" : "file");
  });
}

test("calls during a run share the next one, and a failure ends only its own round", async () => {
  const runs: { end(): void; fail(error: Error): void }[] = [];
  const run = inRounds(() => new Promise((end, fail) => runs.push({ end, fail })));
  const first = run();
  await settle();

  let ended = 0;
  const later = [run(), run()].map((round) => round.then(() => ended++));
  runs[0]!.fail(new Error("disk"));
  await assert.rejects(first, /disk/);
  await settle();
  assert.deepEqual([runs.length, ended], [2, 0]);

  runs[1]!.end();
  await Promise.all(later);
  assert.equal(runs.length, 2);
});

test("work that is needed once is repeated only after a failure", async () => {
  let runs = 0;
  const run = untilDone(async () => {
    if (++runs === 1) throw new Error("disk");
    return runs;
  });

  await Promise.all([assert.rejects(run()), assert.rejects(run())]);
  assert.deepEqual([await run(), await run()], [2, 2]);
});

test("a payment syncs its file and the directory once", options, async (t) => {
  const net = await new FakeChain(t).connect({ timeout: 60_000 });
  const outbox = fileOutbox(temporaryDirectory(t));
  const syncs: string[] = [];
  await replaceSyncs(t, (of) => syncs.push(of));

  const [acme, bob] = [1, 2].map((i) => Key.fromSeed(new Uint8Array(32).fill(i))) as [Key, Key];
  await net.pay(acme, { once: "wages", to: bob.address, amount: 5n, asset: "POS" }, outbox);
  assert.deepEqual(syncs, ["file", "directory"]);
});

test("concurrent writes share syncs of the directory, and each waits for one after its link", options, async (t) => {
  const directory = temporaryDirectory(t);
  const outbox = fileOutbox(directory);
  const names = Array.from({ length: 20 }, (_, i) => `order-${i}`);
  const linked = () => names.filter((name) => existsSync(join(directory, `${name}.json`)));
  mkdirSync(join(directory, "broken.json"));

  let rounds = 0;
  let durable: string[] = [];
  await replaceSyncs(t, async (of) => {
    if (of === "file") return;
    rounds++;
    const covered = linked();
    while (linked().length < names.length) await settle();
    durable = covered;
  });

  const writes = names.map((name) => outbox.put(name, "a").then(() => assert.ok(durable.includes(name), name)));
  await Promise.all([...writes, assert.rejects(outbox.put("broken", "a"))]);
  assert.ok(rounds < names.length, `${rounds} syncs`);
});

test("a value is returned only after a sync, if another program wrote it or its own sync failed", options, async (t) => {
  const directory = temporaryDirectory(t);
  const outbox = fileOutbox(directory);
  await fileOutbox(directory).put("foreign", "a");
  await replaceSyncs(t, (of) => assert.equal(of, "file", "the disk is broken"));

  await assert.rejects(outbox.put("own", "a"), /broken/);
  for (const name of ["own", "foreign"]) await assert.rejects(outbox.get(name), /broken/);
});
