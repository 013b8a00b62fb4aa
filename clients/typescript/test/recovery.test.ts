import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { checkProof, type Fact } from "../dist/proof.js";

const { files, proofs } = JSON.parse(readFileSync(new URL("../../recovery_proofs.json", import.meta.url), "utf8"));

test("proofs of a recovered chain hold or are refused as the vectors say", () => {
  for (const v of proofs) {
    const recoveryFile = v.trusted ? JSON.stringify(files[v.trusted]) : undefined;
    const check = (): Fact => checkProof(JSON.stringify(v.proof), v.genesisHash, v.proof.file.slice("sha256:".length), recoveryFile);
    if (v.refused) {
      assert.throws(check, (e: Error) => e.message.includes(v.refused), `${v.name}: ${v.refused}`);
    } else {
      assert.deepEqual(check(), { ...v.fact, signed: BigInt(v.fact.signed), total: BigInt(v.fact.total) }, v.name);
    }
  }
});

test("a damaged recovery file is refused", () => {
  const { proof, genesisHash } = proofs[0];
  const good = JSON.stringify(files.first);
  for (const text of ["", "null", "{}", good.slice(0, -5), good.replace('"round":2', '"round":3')]) {
    assert.throws(() => checkProof(JSON.stringify(proof), genesisHash, proof.file.slice("sha256:".length), text), /no recovery file/);
  }
});
