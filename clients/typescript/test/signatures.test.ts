import assert from "node:assert/strict";
import crypto from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import * as ed25519 from "@noble/ed25519";
import { sha256 as portableHash } from "@noble/hashes/sha2.js";
import { bytesToHex, concatBytes, hexToBytes } from "@noble/hashes/utils.js";

import { formatAddress, parseAddress } from "../dist/address.js";
import { Key, verify } from "../dist/key.js";
import { verifiesNatively } from "../dist/native-ed25519.js";
import { Recent } from "../dist/recent.js";
import { nativeHash, sha256 } from "../dist/sha256.js";
import { encodingOf, mostDigitsOf } from "../dist/signed.js";
import { bodyOf } from "../dist/transaction.js";
import { euro, FakeChain } from "./fake-chain.ts";

const vectors = JSON.parse(readFileSync(new URL("../../vectors.json", import.meta.url), "utf8"));
const seed = new Uint8Array(32).fill(1);
const message = Uint8Array.of(1, 2, 3);

/** Points of order 1, 2 and 4, also in encodings that are not canonical. */
const smallPoints = [
  `01${"00".repeat(31)}`,
  `01${"00".repeat(30)}80`,
  `ee${"ff".repeat(30)}7f`,
  `ec${"ff".repeat(30)}7f`,
  "00".repeat(32),
].map((hex) => hexToBytes(hex));
/** The order of the group, in little-endian. */
const order = hexToBytes(`edd3f55c1a631258d69cf7a2def9de14${"00".repeat(15)}10`);

test("the platform changes nothing about which signatures are valid", () => {
  let onlyInZip215 = 0;
  for (const publicKey of smallPoints) {
    const address = formatAddress(publicKey);
    for (const signature of smallPoints.flatMap((r) => [concatBytes(r, new Uint8Array(32)), concatBytes(r, order)])) {
      const isValid = ed25519.verify(signature, message, publicKey);
      assert.equal(verify(address, message, signature), isValid, `${address} ${bytesToHex(signature)}`);
      if (isValid && !verifiesNatively(address, message, signature)) onlyInZip215++;
    }
  }
  assert.ok(onlyInZip215 > 0);
});

const cannotSign = { ...crypto, sign: () => assert.fail("not implemented"), verify: () => assert.fail("not implemented") };

for (const [runtime, module] of Object.entries({ "has no node:crypto": undefined, "cannot use Ed25519": cannotSign })) {
  test(`a runtime that ${runtime} gives the same address and signature`, (t) => {
    const native = Key.fromSeed(seed);
    const signature = native.sign(message);
    t.mock.method(process, "getBuiltinModule", () => module);

    const key = Key.fromSeed(seed);
    assert.deepEqual([key.address, key.sign(message)], [native.address, signature]);
    assert.ok(verify(key.address, message, signature));
    assert.ok(!verify(key.address, message.subarray(1), signature));
  });
}

test("the platform's hash equals the portable one, and is used only if it works", (t) => {
  assert.deepEqual([nativeHash()!(message), sha256(message)], [portableHash(message), portableHash(message)]);

  let module: object | undefined;
  t.mock.method(process, "getBuiltinModule", () => module);
  for (module of [undefined, {}, { hash: () => assert.fail("not implemented") }]) assert.equal(nativeHash(), undefined);
});

test("the platform signs a payment once, and verifies only an outside signer's signature", async (t) => {
  const net = await new FakeChain(t).connect({ timeout: 60_000 });
  const key = Key.fromSeed(seed);
  const to = Key.fromSeed(new Uint8Array(32)).address;
  const [signs, verifies] = [t.mock.method(crypto, "sign"), t.mock.method(crypto, "verify")];

  for (const asset of ["POS", euro]) await net.pay(key, { once: asset, to, asset, amount: 5n });
  assert.equal(signs.mock.callCount(), 2);
  assert.equal(verifies.mock.callCount(), 0);

  const outside = { address: key.address, sign: (bytes: Uint8Array): Uint8Array => key.sign(bytes) };
  for (const asset of ["POS", euro]) {
    await net.pay(outside, { once: `outside-${asset}`, to, asset, amount: 5n });
  }
  assert.equal(signs.mock.callCount(), 4);
  assert.deepEqual(verifies.mock.calls.map(({ result }) => result), [true, true]);
});

test("a key with another address or method is verified like an outside signer", async (t) => {
  const net = await new FakeChain(t).connect({ timeout: 60_000 });
  const other = Key.fromSeed(new Uint8Array(32).fill(2));
  const to = Key.fromSeed(new Uint8Array(32)).address;

  for (const change of [{ address: other.address }, { sign: other.sign.bind(other) }]) {
    const changed = Object.assign(Key.fromSeed(seed), change);
    for (const asset of ["POS", euro]) {
      const payment = net.pay(changed, { once: asset, to, asset, amount: 5n });
      await assert.rejects(payment, { code: "signer_failed" });
    }
  }
});

test("signed transactions are encoded for a shared request as in the vectors", () => {
  for (const { name, id, tx, signature, signed } of vectors.transactions) {
    assert.equal(encodingOf({ id, body: bodyOf(tx), request: { tx, signature } }), signed, name);
    assert.ok(mostDigitsOf({ id, body: bodyOf(tx), request: { tx, signature } }) >= signed.length, name);
  }
  const request = JSON.parse(readFileSync("test/testdata/stored-deal.json", "utf8"));
  const [{ id, signed }] = vectors.approvedTransactions;
  assert.equal(encodingOf({ id, body: bodyOf(request.tx), request }), signed);
});

test("a caller cannot change the cached key of an address", () => {
  const { address } = Key.fromSeed(seed);
  parseAddress(address).fill(0);
  assert.equal(formatAddress(parseAddress(address)), address);
});

test("a full cache forgets its oldest entry", () => {
  const cache = new Recent<string, string>(2);
  for (const key of "abc") cache.set(key, key);
  assert.deepEqual(["a", "b", "c"].map((key) => cache.get(key)), [undefined, "b", "c"]);
});
