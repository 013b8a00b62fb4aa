import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";

import { fileOutbox } from "@posnet/client/node";

import { Entry } from "../dist/outbox.js";
import { temporaryDirectory } from "./directory.js";

// Release 5c456ac8 stored this value, for a chain with this genesis.
const released = readFileSync("test/testdata/released-outbox-value.json", "utf8");
const genesisHash = "ab".repeat(32);

function read(value: string | null | undefined, chain = genesisHash) {
  return new Entry({ get: () => value, put() {} }, "order", chain, Infinity).read();
}

test("a value of a released client is read, and sent as the same bytes", async () => {
  const signed = await read(released);
  assert.equal(signed?.id, "3925a5c7ead2cb351ed0fff12942c1147c80823c740b767fe0d5d522b2cfeb60");
  assert.equal(JSON.stringify(signed.request), released);
});

test("null, undefined and the empty string mean that nothing is stored", async () => {
  for (const value of [null, undefined, ""]) assert.equal(await read(value), undefined);
});

test("a damaged value makes the outcome unknown", async () => {
  const damaged = [" ", "null", "{}", "[]", '{"tx":{}}'];
  for (let i = 1; i < released.length; i++) {
    damaged.push(released.slice(0, i), released.slice(0, i) + released.slice(i + 1));
  }

  for (const value of damaged) await assert.rejects(read(value), { code: "not_known" }, value);
  await assert.rejects(read(released, "cd".repeat(32)), { code: "not_known" });
});

test("fileOutbox replaces only the value that the caller has read", async (t) => {
  const outbox = fileOutbox(join(temporaryDirectory(t), "new", "outbox"));
  const steps: [value: string, replaces: string | undefined, result: string | undefined][] = [
    ["a", "missing", undefined],
    ["a", undefined, "a"],
    ["b", undefined, "a"],
    ["b", "a", "b"],
    ["c", "a", "b"],
    ["a", "b", "a"],
    ["c", "a", "c"],
  ];

  for (const [value, replaces, result] of steps) {
    await outbox.put("order", value, replaces);
    assert.equal(await outbox.get("order"), result, `after putting ${value} in place of ${replaces}`);
  }
});

test("processes that share a fileOutbox see one sequence of values", async (t) => {
  const directory = temporaryDirectory(t);

  // Each process appends its letter until the value is long enough, and prints every value that it reads.
  const program = `
    import { fileOutbox } from "@posnet/client/node";
    const [directory, letter] = process.argv.slice(1);
    const outbox = fileOutbox(directory);
    for (;;) {
      const value = await outbox.get("order");
      console.log(value ?? "");
      if (value?.length >= 24) break;
      await outbox.put("order", (value ?? "") + letter, value);
    }`;
  const run = (letter: string) =>
    promisify(execFile)(process.execPath, ["--input-type=module", "-e", program, directory, letter]);
  const results = await Promise.all(["a", "b", "c", "d"].map(run));

  const last = (await fileOutbox(directory).get("order")) ?? "";
  assert.equal(last.length, 24);
  for (const seen of results.flatMap(({ stdout }) => stdout.split("\n"))) {
    assert.ok(last.startsWith(seen), `${seen} was stored, and is not a part of ${last}`);
  }
  assert.equal(readdirSync(directory).length, 24);
});

test("fileOutbox gives every name its own file, also where case is ignored", async (t) => {
  const directory = temporaryDirectory(t);
  const outbox = fileOutbox(directory);
  const long = "x".repeat(5000);
  const names = ["a", "A", "a.json", ".", "..", "../a", "a/b", "a\\b", "a\0", "nul", "\u00e9", "e\u0301"];
  names.push("\ud800", "\ud801", `${long}1`, `${long}2`);

  for (const [i, name] of names.entries()) {
    await outbox.put(name, `old ${i}`);
    await outbox.put(name, `new ${i}`, `old ${i}`);
  }

  for (const [i, name] of names.entries()) assert.equal(await outbox.get(name), `new ${i}`);
  const files = readdirSync(directory);
  assert.equal(files.length, 2 * names.length);
  for (const file of files) assert.match(file, /^[a-z0-9_][a-z0-9_.~+-]{0,200}$/);
});

test("fileOutbox opens the files of the outbox in the released README", async (t) => {
  const directory = temporaryDirectory(t);
  const outbox = fileOutbox(directory);

  for (const name of ["order-4711", "Invoice 7"]) {
    writeFileSync(join(directory, `${name}.json`), released);
    assert.equal(await outbox.get(name), released);
    await outbox.put(name, "next", released);
    assert.equal(await outbox.get(name), "next");
  }
});

// Under each name, release 0.4.0 stored the transfer and then replaced it with a deal that has a ticket.
test("fileOutbox finds the latest values in the directory of a release", async () => {
  const outbox = fileOutbox("test/testdata/outbox-0.4.0");
  const deal = readFileSync("test/testdata/stored-deal.json", "utf8").trim();

  for (const name of ["invoice-17", "Invoice 17"]) assert.equal(await outbox.get(name), deal, name);
});

test("fileOutbox reports an empty file, an unreadable file and a missing directory as errors", async (t) => {
  const directory = temporaryDirectory(t);
  const outbox = fileOutbox(directory);
  writeFileSync(join(directory, "empty.json"), "");
  mkdirSync(join(directory, "unreadable.json"));

  for (const name of ["empty", "unreadable"]) {
    await assert.rejects(outbox.get(name));
    await assert.rejects(outbox.put(name, "a"));
  }

  rmSync(directory, { recursive: true });
  await assert.rejects(outbox.get("order"), { code: "ENOENT" });
});

test("the modes of a fileOutbox follow the umask", { skip: process.platform === "win32" }, async (t) => {
  const directory = join(temporaryDirectory(t), "outbox");
  const previous = process.umask(0o007);
  t.after(() => void process.umask(previous));

  await fileOutbox(directory).put("order", "a");
  assert.equal(statSync(directory).mode & 0o777, 0o770);
  assert.equal(statSync(join(directory, "order.json")).mode & 0o777, 0o660);
});
