import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";

import { formatAddress, parseAddress } from "../dist/address.js";
import { formatUnits, parseUnits, pos, units } from "../dist/amount.js";
import { ApprovalFile } from "../dist/approval-file.js";
import { transactionRefusals } from "../dist/endpoint.js";
import { Key, verify } from "../dist/key.js";
import { invoicesOf, referenceOf } from "../dist/name-field.js";
import { faultOfName, visibleName } from "../dist/names.js";
import { readUsedBy } from "../dist/ticket.js";
import { type Body, bodyOf, decodeBody, encode, fieldsOf, idOf, messageOf, validUntil } from "../dist/transaction.js";

const vectors = JSON.parse(readFileSync(new URL("../../vectors.json", import.meta.url), "utf8"));
const seedOf = (text: string) => sha256(utf8ToBytes(text));

test("every refusal code is known", () => {
  assert.deepEqual(new Set([...transactionRefusals, "duplicate"]), new Set(vectors.refusalCodes));
});

test("keys and addresses are those of the vectors", () => {
  for (const v of vectors.testKeys) {
    assert.equal(Key.fromSeed(seedOf(v.seedOf)).address, v.address);
    assert.equal(formatAddress(hexToBytes(v.publicKey)), v.address);
    assert.equal(bytesToHex(parseAddress(v.address)), v.publicKey);
    assert.equal(bytesToHex(parseAddress(v.address.toUpperCase())), v.publicKey);
  }
  for (const v of vectors.badAddresses) assert.throws(() => parseAddress(v.text), /is not an address/, v.why);
});

test("amounts are read and written without rounding", () => {
  for (const v of vectors.amounts) {
    assert.equal(units(v.pos), BigInt(v.units));
    assert.equal(units(pos(BigInt(v.units))), BigInt(v.units));
  }
  assert.equal(pos(1_500_000n), "1.5");
  for (const v of vectors.badAmounts) assert.throws(() => units(v.text), /is not an amount/, v.why);
  assert.throws(() => units(1.5 as unknown as string), /as a string/);
  assert.throws(() => units(-1n), /is not an amount/);
});

test("amounts of assets are read, and printed with any sign, as in the vectors", () => {
  for (const v of vectors.assetAmounts) {
    assert.equal(parseUnits(v.text, v.decimals), BigInt(v.units));
    if (v.decimals === 6) assert.equal(units(v.text), BigInt(v.units));
  }
  for (const v of vectors.badAssetAmounts) assert.throws(() => parseUnits(v.text, v.decimals), /is not an amount/, v.why);
  for (const v of vectors.printedAmounts) {
    assert.equal(formatUnits(BigInt(v.units), v.decimals), v.text);
    if (v.decimals === 6) assert.equal(pos(BigInt(v.units)), v.text);
  }
});

test("transactions are encoded, named and signed as the chain does it", () => {
  const key = Key.fromSeed(seedOf(vectors.testKeys[0].seedOf));
  for (const v of vectors.transactions) {
    const { kind, from, to } = v.tx;
    const [nonce, amount, fee, validUntil] = [v.tx.nonce, v.tx.amount, v.tx.fee, v.tx.validUntil].map(BigInt) as [bigint, bigint, bigint, bigint];
    const tx: Body = { kind, from, nonce, to, amount, fee, validUntil, memo: hexToBytes(v.tx.memoHex), payload: hexToBytes(v.tx.payload) };
    assert.equal(bytesToHex(encode(tx)), v.encoding, v.name);
    assert.equal(idOf(tx), v.id, v.name);
    const message = messageOf(vectors.genesisHash, tx);
    assert.equal(bytesToHex(message), v.message, v.name);
    assert.equal(bytesToHex(key.sign(message)), v.signature, v.name);
    assert.ok(verify(from, message, hexToBytes(v.signature)), v.name);
  }
  for (const v of vectors.badSignatures) {
    assert.equal(verify(formatAddress(hexToBytes(v.publicKey)), hexToBytes(v.message), hexToBytes(v.signature)), false, v.why);
  }
});

test("a name is kept in every form of a transaction", () => {
  for (const v of vectors.transactionsWithNames) {
    const tx = bodyOf(v.tx);
    assert.equal(idOf(tx), v.id);
    assert.deepEqual(bodyOf(fieldsOf(tx)), tx);
    assert.deepEqual(decodeBody(hexToBytes(v.encoding)), tx);
    assert.equal(String(ApprovalFile.parse(v.file)), v.file); // it computes the field again

    const record = { id: v.id, height: 7, transaction: { id: v.id, status: "final" as const, tx: v.tx } };
    assert.deepEqual(readUsedBy({ ...record, tag: "ab".repeat(16), content: "cd".repeat(16) }, tx).body, tx);
    assert.throws(() => readUsedBy(record, tx), /name in the record/);
  }

  const withEmptyName = `8a${vectors.transactions[0].encoding.slice(2)}40`;
  assert.throws(() => decodeBody(hexToBytes(withEmptyName)));
});

test("references and invoices are those of the vectors", () => {
  const transfer = bodyOf(vectors.transactionsWithNames[0].tx);
  for (const v of vectors.invoices) {
    const memo = hexToBytes(v.memoHex);
    assert.equal(bytesToHex(referenceOf(memo)), v.reference ?? "", v.memoHex);
    assert.deepEqual(invoicesOf({ ...transfer, memo, name: new Uint8Array() }), [v.invoice || undefined], v.memoHex);
  }
});

test("a new name is allowed as in the vectors", () => {
  for (const { name, allowed } of [...vectors.newNames, { name: "\ud800", allowed: false }]) {
    assert.equal(faultOfName(name) === undefined, allowed, JSON.stringify(name));
  }
});

test("a visible name loses Unicode's white space, control characters and byte order marks, and nothing else", () => {
  for (let code = 0; code <= 0xffff; code++) {
    const c = String.fromCharCode(code);
    assert.equal(visibleName(`${c}a${c}`) === "a", /[\p{White_Space}\p{Cc}\ufeff]/u.test(c), `U+${code.toString(16)}`);
  }
});

test("key files that are no private key are refused with what to do", () => {
  const seed = seedOf("posnet vector 1");
  const file = (label: string, der: string) => `-----BEGIN ${label}-----\n${Buffer.from(der, "hex").toString("base64")}\n-----END ${label}-----\n`;
  const good = file("PRIVATE KEY", `302e020100300506032b657004220420${bytesToHex(seed)}`);
  assert.equal(Key.fromPEM(good).address, vectors.testKeys[0].address);
  assert.equal(Key.fromPEM(good.replaceAll("\n", "\r\n")).address, vectors.testKeys[0].address);
  assert.ok(!JSON.stringify(Key.fromPEM(good)).includes(bytesToHex(seed)));
  for (const [text, says] of [
    ["", /posnet keys generate/],
    [good + good, /one key/],
    [file("PUBLIC KEY", "302a300506032b6570032100"), /PUBLIC KEY/],
    [file("ENCRYPTED PRIVATE KEY", "30"), /passphrase/],
    [file("PRIVATE KEY", `302e020100300506032b656e04220420${bytesToHex(seed)}`), /Ed25519/], // X25519
    [good.replace("MC4C", "MC4"), /damaged|Ed25519/],
  ] as const) {
    assert.throws(() => Key.fromPEM(text), says);
  }
  assert.throws(() => Key.fromSeed(new Uint8Array(31)), /32/);
});

test("a payment is valid for an hour", () => {
  for (const blockTime of ["2020-01-01T00:00:00.250Z", "2099-01-01T00:00:00.250Z"]) { // an idle chain, and a clock that is behind
    const left = validUntil({ blockTime }) - Math.max(Date.parse(blockTime), Date.now());
    assert.ok(left > 3_500_000 && left < 3_600_000 + 2 ** 20, `${left} ms`);
  }
});
