import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { fileOutbox } from "@posnet/client/node";

import { Entry } from "../dist/outbox.js";
import { temporaryDirectory } from "./directory.ts";

// Release 5c456ac8 stored this value, for a chain with this genesis.
const released = readFileSync("test/testdata/released-outbox-value.json", "utf8");
const genesisHash = "ab".repeat(32);

function read(value: string | null | undefined, chain = genesisHash) {
  return new Entry({ get: () => value }, "order", chain, Infinity).read();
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

test("fileOutbox finds nothing for a name that would be a path or another name's file", async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, "a.json"), released);
  const outbox = fileOutbox(directory);

  for (const name of ["A", "a.json", ".", "./a", "b/../a", "a\0", "\ud800", "x".repeat(5000)]) {
    assert.equal(await outbox.get(name), undefined);
  }
});

test("fileOutbox opens the files of the outbox in the released README", async (t) => {
  const directory = temporaryDirectory(t);
  const outbox = fileOutbox(directory);

  for (const name of ["order-4711", "Invoice 7"]) {
    writeFileSync(join(directory, `${name}.json`), released);
    assert.equal(await outbox.get(name), released);
  }
});

// Under each name, release 0.4.0 stored the transfer and then replaced it with a deal that has a ticket.
test("fileOutbox finds the latest values in the directory of a release", async () => {
  const outbox = fileOutbox("test/testdata/outbox-0.4.0");
  const deal = readFileSync("test/testdata/stored-deal.json", "utf8").trim();

  for (const name of ["invoice-17", "Invoice 17"]) assert.equal(await outbox.get(name), deal, name);
});

test("fileOutbox reports an empty file, an unreadable file and a directory that disappears as errors", async (t) => {
  const directory = temporaryDirectory(t);
  const outbox = fileOutbox(directory);
  writeFileSync(join(directory, "empty.json"), "");
  mkdirSync(join(directory, "unreadable.json"));

  for (const name of ["empty", "unreadable"]) await assert.rejects(outbox.get(name));

  rmSync(directory, { recursive: true });
  await assert.rejects(outbox.get("order"), { code: "ENOENT" });
});

test("a directory that has never existed is an empty outbox, and is not created", async (t) => {
  const parent = temporaryDirectory(t);
  const directory = join(parent, "new", "outbox");
  const outbox = fileOutbox(directory);
  assert.deepEqual([await outbox.get("order"), readdirSync(parent)], [undefined, []]);

  mkdirSync(directory, { recursive: true });
  await outbox.get("order");
  rmSync(directory, { recursive: true });
  await assert.rejects(outbox.get("order"), { code: "ENOENT" });
});

test("a broken link is no empty outbox", { skip: process.platform === "win32" }, (t) => {
  const link = join(temporaryDirectory(t), "volume");
  symlinkSync("missing", link);
  for (const directory of [link, join(link, "outbox")]) assert.throws(() => fileOutbox(directory), { code: "ENOENT" });
});
