import assert from "node:assert/strict";
import { test } from "node:test";

import type { TxFields } from "../dist/api.js";
import { raisedFee } from "../dist/fees.js";
import { Key } from "../dist/index.js";
import { judge, readOutcome, type Verdict } from "../dist/outcome.js";
import { bodyOf, idOf } from "../dist/transaction.js";

const from = Key.fromSeed(new Uint8Array(32).fill(1)).address;
const to = Key.fromSeed(new Uint8Array(32).fill(2)).address;
const ours: TxFields = { kind: "transfer", from, nonce: 7, to, amount: "5", fee: "1000", validUntil: 900, memo: "a" };
const id = idOf(bodyOf(ours));
const cancellation = { to: from, amount: "1", memo: "" };

/** A final transaction, as a node reports it. */
function final(change: Partial<TxFields>) {
  const tx = { ...ours, ...change };
  return { id: idOf(bodyOf(tx)), status: "final", height: 3, tx };
}

function replacedBy(change: Partial<TxFields>) {
  return { status: "replaced", by: final(change) };
}

function verdictOf(answer: object, hasOtherName = false, tx = bodyOf(ours)): Verdict {
  const outcome = readOutcome({ id: idOf(tx), height: 4, ...answer }, tx);
  return judge(tx, outcome, hasOtherName);
}

const table: [name: string, answer: object, state: Verdict["state"], hasOtherName?: boolean][] = [
  ["pending", { status: "pending" }, "pending"],
  ["pending behind a cancellation", { ...replacedBy(cancellation), status: "pending" }, "pending"],
  ["final", { status: "final", transaction: final({}) }, "paid"],
  ["expired", { status: "expired" }, "failed"],
  ["replaced at a node without history", { status: "replaced" }, "no_history"],
  ["replaced with another fee", replacedBy({ fee: "2000" }), "paid", true],
  ["replaced by a cancellation", replacedBy(cancellation), "cancelled"],
  ["replaced by the cancellation of another payment", replacedBy({ ...cancellation, validUntil: 901 }), "failed"],
  ["replaced by a transfer to the sender with a memo", replacedBy({ ...cancellation, memo: "b" }), "failed"],
  ["replaced by a larger transfer to the sender", replacedBy({ ...cancellation, amount: "2" }), "failed"],
  ["replaced by an equal payment", replacedBy({ validUntil: 901 }), "ambiguous"],
  ["replaced by an equal payment of another name", replacedBy({ validUntil: 901 }), "failed", true],
  ["replaced with another amount", replacedBy({ amount: "6" }), "failed"],
  ["replaced with another recipient", replacedBy({ to: from }), "failed"],
  ["replaced with a binary memo", replacedBy({ memo: "", memoHex: "ff" }), "failed"],
  ["replaced with a payload", replacedBy({ payload: "00" }), "failed"],
  ["replaced by another kind", replacedBy({ kind: "stake" }), "failed"],
];

for (const [name, answer, state, hasOtherName] of table) {
  test(`${name}: the next state is ${state}`, () => assert.equal(verdictOf(answer, hasOtherName).state, state));
}

test("a payment whose fee was changed is reported with the ID that is final", () => {
  const answer = replacedBy({ fee: "2000" });
  assert.deepEqual(verdictOf(answer), { state: "paid", paid: { id: answer.by.id, height: 3 } });
});

test("a validUntil of 0 is never the same", () => {
  const tx = bodyOf({ ...ours, validUntil: 0 });
  assert.equal(verdictOf(replacedBy({ validUntil: 0, fee: "2000" }), false, tx).state, "ambiguous");
  assert.equal(verdictOf(replacedBy({ validUntil: 0, ...cancellation }), false, tx).state, "failed");
});

test("a malformed answer decides nothing", () => {
  const equal = final({ fee: "2000" });
  const answers = [
    { status: "expired", id: equal.id },
    { status: "expired", height: undefined },
    { status: "lost" },
    { status: "final" },
    { status: "final", transaction: equal },
    { status: "final", transaction: { id } },
    replacedBy({ nonce: 8 }),
    replacedBy({ from: to }),
    { status: "replaced", by: { ...equal, tx: { ...equal.tx, memo: undefined } } },
    { status: "replaced", by: { ...equal, tx: { ...equal.tx, kind: undefined } } },
  ];
  for (const answer of answers) assert.throws(() => verdictOf(answer), /invalid/, JSON.stringify(answer));
});

test("a raised fee is at least minFee and 10 % more, rounded up", () => {
  assert.equal(raisedFee(1000n, 5000n), 5000n);
  assert.equal(raisedFee(1000n, 1001n), 1100n);
  assert.equal(raisedFee(1001n, 1002n), 1102n);
});
