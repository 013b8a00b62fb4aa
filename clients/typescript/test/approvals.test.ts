import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { ApprovalFile } from "../dist/index.js";
import { encodeField, fieldOf, withoutField } from "../dist/name-field.js";
import { genesisHash } from "./fake-chain.ts";
import { acme, approvedFile, bob, cancellation, carol, dan, nameless, payment, proposal, start, wage } from "./payments.ts";

const vectors = JSON.parse(readFileSync(new URL("../../vectors.json", import.meta.url), "utf8"));
const file = await approvedFile(payment("wages"), "wages");

test("a file whose name is taken is neither proposed nor approved", async (t) => {
  const [chain, net] = await start(t);
  const rows: [object, string][] = [
    [{ pending: [nameless.payment("wages#1")] }, "not_known"],
    [{ final: [nameless.payment("wages#1")] }, "other_payment"],
    [{ final: [nameless.payment("wages")] }, "already_paid"],
    [{ final: [payment("wages")], isPruned: true }, "already_paid"],
    [{ final: [payment("wages", { amount: 6n })] }, "other_payment"],
    [{ final: [cancellation("wages")] }, "cancelled"],
  ];
  for (const [state, code] of rows) {
    Object.assign(chain, state);
    await assert.rejects(net.propose(proposal), { code });
    await assert.rejects(net.approve(acme, file), { code });
  }
});

test("a file that has expired is not signed again", async (t) => {
  const [chain, net] = await start(t);
  chain.time = Number(file.tx.validUntil);
  await assert.rejects(net.send(file), { code: "expired" });
});

test("a file is refused if `again` lists no payment, or if a payment has the field of a cancellation", () => {
  const fields = [[1], [0, 0]].map((again) => encodeField({ ...fieldOf(file.tx)!, again: Uint8Array.from(again) }));
  for (const name of [...fields, cancellation("wages").name!]) {
    assert.throws(() => new ApprovalFile(genesisHash, { ...file.tx, name }, [], "wages"), /does not follow/);
  }
});

test("named approval files are read and written as in the vectors", () => {
  for (const { name, text, version1 } of vectors.namedApprovalFiles) {
    for (const form of [text, version1, JSON.stringify(ApprovalFile.parse(text))]) {
      const parsed = ApprovalFile.parse(form);
      assert.deepEqual([parsed.name, String(parsed)], [name, text]);
    }

    const edited = [version1.replace("{ ", "{\t"), version1.replace("\t", " "), version1.replaceAll("\t", "  ")];
    for (const other of [...edited, text.replace(/"name".*/, "")]) assert.equal(ApprovalFile.parse(other).name, undefined);
    assert.throws(() => ApprovalFile.parse(text.replace("{", '{"name": "a",')), /repeated/);
  }
});

test("a file keeps any name, but none that is too long", async (t) => {
  const written = (name: string) => ApprovalFile.parse(String(new ApprovalFile(genesisHash, nameless.payment(name), [], name))).name;
  for (const name of ["\ufeffwages", 'a": \\', "ü".repeat(512)]) assert.equal(written(name), name);
  assert.equal(written("ü".repeat(513)), undefined);

  const [, net] = await start(t);
  await assert.rejects(net.propose({ ...proposal, once: "ü".repeat(513) }), /more than 1 KiB/);
  await assert.rejects(net.proposeCancellations({ for: acme.address, once: "ü".repeat(513) }), /more than 1 KiB/);
});

test("a file that has lost its name needs it until its ticket is used", async (t) => {
  const [chain, net] = await start(t);
  const lost = await approvedFile(nameless.payment("wages"));
  await assert.rejects(net.approve(acme, lost), { code: "no_name" });
  await assert.rejects(net.send(lost), { code: "no_name" });
  await assert.rejects(net.send(lost, { once: "rent" }), { code: "other_payment" });
  assert.deepEqual(chain.sent, []);

  assert.equal((await net.approve(acme, lost, { once: "wages" })).name, "wages");
  assert.deepEqual(await net.send(lost, { once: "wages" }), await net.send(lost));
});

test("the other party of a nameless exchange needs no name", async (t) => {
  const [, net] = await start(t);
  const parts = [wage, { ...wage, from: bob.address, to: acme.address }];
  const { tx, approvals } = await approvedFile(withoutField((await net.propose({ ...proposal, parts })).tx));
  await net.send(await net.approve(bob, new ApprovalFile(genesisHash, tx, approvals)));
});

test("copies of a file are merged without a spare approval", async (t) => {
  const [chain, net] = await start(t);
  chain.keys.set(acme.address, [bob.address, carol.address, dan.address]);
  const proposed = await net.propose(proposal);
  const copies = await Promise.all([bob, bob, carol, dan].map((key) => net.approve(key, proposed, { for: acme.address })));

  const merged = await net.merge([proposed, ...copies]);
  assert.equal(String(merged), String(await net.approve(carol, copies[0]!, { for: acme.address })));
  assert.deepEqual([merged.name, await net.missing(merged)], ["wages", []]);
  await assert.rejects(net.merge([proposed, file]), /different transactions/);
  await assert.rejects(net.merge([]), TypeError);
});
