import assert from "node:assert/strict";
import { cpSync, readdirSync } from "node:fs";
import { test } from "node:test";

import { Key } from "../dist/index.js";
import { fileOutbox } from "../dist/node/index.js";
import { ticketFor } from "../dist/ticket.js";
import { type Body, fieldsOf, idOf } from "../dist/transaction.js";
import { temporaryDirectory } from "./directory.ts";
import { FakeChain, genesisHash } from "./fake-chain.ts";

const [acme, bob] = [1, 2].map((i) => Key.fromSeed(new Uint8Array(32).fill(i))) as [Key, Key];
const paid = { once: "Invoice 1", to: bob.address, amount: 5n, memo: "café", asset: "POS" };
const pending = { once: "invoice-2", to: bob.address, amount: 7n, memo: "tea", asset: "POS" };

function transfer({ to, amount, memo }: typeof paid, nonce: bigint, validUntil: bigint): Body {
  const from = acme.address;
  return { kind: "transfer", from, to, amount, memo: new TextEncoder().encode(memo), fee: 1000n, nonce, validUntil };
}

// The release paid one name at a FakeChain, and left the other pending. The directories were new, except that
// "0.10.0/nonces" was made to look like one of 0.4.0. Never change them.
const writtenAt = 1799151165688;
const outboxes: Record<string, [Body, Body]> = {
  "0.4.0-nonces": [transfer(paid, 1n, 1799158835555n), transfer(pending, 2n, 1799158808070n)],
  "0.10.0/tickets": [
    transfer(paid, 8477887186074760n, 1799154892057n),
    transfer(pending, 7990418967329631n, 1799155762624n),
  ],
  "0.10.0/nonces": [transfer(paid, 1n, 1799155229520n), transfer(pending, 2n, 1799154923019n)],
  "0.11.0": [transfer(paid, 8477887186074760n, 1799462151906n), transfer(pending, 7990418967329631n, 1799462299145n)],
};

for (const [kind, [final, waiting]] of Object.entries(outboxes)) {
  test(`the names in the released outbox ${kind} keep their transactions`, async (t) => {
    const directory = temporaryDirectory(t);
    cpSync(`test/testdata/outbox-${kind}`, directory, { recursive: true });
    const outbox = fileOutbox(directory);
    const chain = new FakeChain(t);
    chain.time = writtenAt;
    chain.final.push(final);
    const net = await chain.connect();

    assert.deepEqual(JSON.parse((await outbox.get(paid.once))!).tx, fieldsOf(final));
    assert.equal((await net.pay(acme, paid, outbox)).id, idOf(final));
    assert.equal((await net.pay(acme, pending, outbox)).id, idOf(waiting));
    assert.deepEqual(chain.sent.map(fieldsOf), [fieldsOf(waiting)]);

    await net.pay(acme, { ...pending, once: "invoice-3", amount: 9n, memo: "coffee" }, outbox);
    assert.equal(chain.sent.at(-1)!.nonce, ticketFor(genesisHash, "invoice-3"));
    assert.deepEqual(readdirSync(directory), readdirSync(`test/testdata/outbox-${kind}`));
  });
}
