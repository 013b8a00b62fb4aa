import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";

import { parseAddress } from "../dist/address.js";
import { type Ask, readAgreement } from "../dist/agreement.js";
import { checkExpiry } from "../dist/approvals.js";
import { assetNumber } from "../dist/asset.js";
import { withoutPos } from "../dist/cancellation.js";
import * as cbor from "../dist/cbor.js";
import { feeRate } from "../dist/fees.js";
import { ApprovalFile, formatUnits, Key, parseUnits, type Part } from "../dist/index.js";
import { withoutField } from "../dist/name-field.js";
import { cancellationOrder, dealOrder } from "../dist/order.js";
import { judge, readOutcome } from "../dist/outcome.js";
import { samePayments, weightOf } from "../dist/parts.js";
import { decode, sign, signApproval } from "../dist/signed.js";
import { cancelsTicket, readUsedBy, ticketFor } from "../dist/ticket.js";
import { type Body, bodyOf, fieldsOf, idOf } from "../dist/transaction.js";

const read = (path: string) => readFileSync(new URL(path, import.meta.url), "utf8");
const vectors = JSON.parse(read("../../vectors.json"));
const { genesisHash, approvedTransactions: approved } = vectors;
const keys: Key[] = vectors.testKeys.map((v: { seedOf: string }) => Key.fromSeed(sha256(utf8ToBytes(v.seedOf))));
const [alice, bob, carol] = keys.map(({ address }) => address) as [string, string, string];

const wage: Part = { to: bob, asset: "POS", amount: 5n };
const euros: Part = { to: bob, asset: "EURB.812.3", amount: 10_000n };
const bolts: Part = { from: bob, to: alice, asset: "BOLT.815.0", amount: 5n, memo: "bolts" };

function deal(...parts: Part[]): Body {
  return withoutField(dealOrder(genesisHash, alice, { once: "an exchange", memo: "trade-1", parts }).want);
}

test("tickets and the numbers of assets are those of the vectors", () => {
  for (const v of vectors.tickets) assert.equal(ticketFor(genesisHash, v.name), BigInt(v.ticket));
  for (const v of vectors.assets) assert.equal(assetNumber(v.asset), BigInt(v.number));
  for (const v of vectors.badAssets) assert.throws(() => assetNumber(v.text), /is not an asset/, v.why);
});

test("approval files are read, signed and written as in the vectors", async () => {
  for (const v of approved) {
    const file = ApprovalFile.parse(v.file);
    assert.deepEqual(file.tx, bodyOf(v.tx), v.name);
    assert.deepEqual([file.id, String(file), bytesToHex(file.signed())], [v.id, v.file, v.signed]);
    assert.equal(weightOf(file.tx, file.approvals.length), BigInt(v.weight), v.name);

    for (const approval of file.approvals) {
      const key = keys.find(({ address }) => address === approval.key)!;
      assert.deepEqual(await signApproval(key, genesisHash, approval.account, v.id, Infinity), approval);
    }
  }
  assert.deepEqual(deal(euros, bolts), { ...bodyOf(approved[1].tx), fee: 0n, validUntil: 0n });
});

test("a damaged or ambiguous approval file is refused", () => {
  const repeated = { text: approved[2].file.replace("{", '{"tx": "00",'), why: "a repeated field" };
  for (const v of [...vectors.badApprovalFiles, repeated]) {
    assert.throws(() => ApprovalFile.parse(v.text), /not a valid approval file/, v.why);
  }
  for (const hex of ["", "9bffffffffffffffff", "5bffffffffffffffff", "818181818100", "20", `1c${"ff".repeat(16)}`]) {
    assert.throws(() => cbor.decode(hexToBytes(hex)), TypeError, hex);
  }
});

test("an outbox's deal keeps its format, and is verified", async () => {
  const text = read("../test/testdata/stored-deal.json");
  const stored = decode(text, genesisHash);
  assert.equal(stored.id, approved[0].id);
  assert.deepEqual((await sign(keys[0]!, genesisHash, stored.body, Infinity)).request, JSON.parse(text));
  assert.throws(() => decode(text.replace("invoice-17", "invoice-18"), genesisHash), /signature/);
});

test("an invalid deal is refused before it is signed", () => {
  assert.throws(() => deal(), /1 to 100/);
  assert.throws(() => deal(...Array(101).fill(wage)), /1 to 100/);
  assert.throws(() => deal(wage, { ...wage, to: alice }), /part 2/);
  assert.throws(() => deal(wage, { ...wage, amount: 1n << 60n }), /part 2/);
  assert.throws(() => deal({ ...wage, amount: 0n }), /part 1/);
  assert.throws(() => deal({ ...wage, memo: "ü".repeat(21) }), /memo/);
  assert.throws(() => deal({ ...euros, amount: "100" }), /bigint/);
  assert.throws(() => deal({ ...euros, asset: "" }), /is not an asset/);
});

test("only an adjust that changes no stake is a cancellation", async () => {
  const { from, to } = deal(wage);
  const usual = cancellationOrder("00".repeat(32), from, { once: "a" }).want;
  const free = await withoutPos(async ({ read: parse }) => parse({ validators: [{ address: to }] }), usual);
  assert.ok(cancelsTicket(free) && samePayments(usual, free));
  for (const change of [{ amount: 1n }, { payload: cbor.encode(0n) }, { nonce: 1n }]) {
    assert.ok(!cancelsTicket({ ...free, ...change }));
  }
});

test("a cancellation outbids a payment without a fee", () => {
  const pending = { ...deal(wage), fee: 0n };
  assert.equal(feeRate(cancellationOrder("00".repeat(32), pending.from, { once: "a" }), { minFee: "0" }, pending), 1n);
});

test("payments are the same in any order, but not in another number or asset", () => {
  assert.equal(deal(wage).kind, "transfer");
  assert.ok(samePayments(deal(wage, euros), deal({ ...euros, memo: "trade-1" }, wage)));
  assert.ok(!samePayments(deal(wage), deal(wage, wage)));
  assert.ok(!samePayments(deal(euros), deal({ ...euros, asset: "EURB.812.4" })));
});

test("a transfer is not paid again if the deal that used its nonce contains it", () => {
  const tx = { ...deal(wage), nonce: 7n };
  const stateAfter = (body: Body, lost = {}) => {
    const by = { id: idOf({ ...body, nonce: 7n }), height: 3, tx: { ...fieldsOf(body), nonce: 7, ...lost } };
    const outcome = readOutcome({ id: idOf(tx), status: "replaced", height: 3, by }, tx);
    return judge(tx, outcome, false).state;
  };

  assert.equal(stateAfter(deal(euros, wage)), "ambiguous");
  assert.equal(stateAfter(deal({ ...euros, amount: 5n })), "failed");
  assert.throws(() => stateAfter(deal(euros, wage), { memo: "" }), /invalid/);
});

test("a ticket's transaction counts only if it matches the ID of the record", () => {
  const tx = deal(euros);
  const shown = (fields: object) => readUsedBy({ id: idOf(tx), height: 3, transaction: { tx: fields } as never }, tx);
  assert.deepEqual(shown(fieldsOf(tx)).body, tx);
  assert.equal(shown({ ...fieldsOf(tx), memo: "" }).body, undefined);
});

test("minting and a change of keys need the admin keys", async () => {
  const ask = (async () => ({ issuer: alice, keys: { pay: 1, admin: 2, keys: [bob, carol] } })) as Ask;
  const needs = async (tx: Body) => (await readAgreement(ask, tx)).map(({ account, more }) => [account, more]);
  assert.deepEqual(await needs(deal(euros, wage, bolts)), [[alice, 2], [bob, 1]]);

  const payload = cbor.encode([1n, [1n, 3n, [alice, bob, carol].map(parseAddress)]]);
  assert.deepEqual(await needs({ ...deal(wage), kind: "keys", payload }), [[alice, 1], [bob, 2], [bob, 3]]);
});

test("an account gives in another's deal under a long expiry only if it accepts that", () => {
  const tomorrow = new Date(Date.now() + 86_400_000);
  const tx = { ...deal(euros, bolts), validUntil: BigInt(tomorrow.getTime()) };
  checkExpiry(tx, alice, undefined);
  checkExpiry(tx, bob, tomorrow);
  assert.throws(() => checkExpiry(tx, bob, undefined), { code: "long_expiry" });
  assert.throws(() => checkExpiry({ ...tx, validUntil: 900n }, bob, tomorrow), { code: "long_expiry" });
});

test("amounts of assets are converted without rounding", () => {
  assert.deepEqual([parseUnits("70.5", 2), parseUnits("10", 0)], [7050n, 10n]);
  assert.deepEqual([formatUnits(-5n, 2), formatUnits(10n, 0)], ["-0.05", "10"]);
  for (const text of ["1.234", "1,5", "-1", "", "1."]) assert.throws(() => parseUnits(text, 2), /is not an amount/);
});
