import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { inspect } from "node:util";

import { connect } from "../dist/index.js";

const vectors = JSON.parse(readFileSync(new URL("../../vectors.json", import.meta.url), "utf8"));

for (const variable of ["POSNET_API_TOKEN_FILE", "POSNET_CONNECTION_DIR"]) {
  test(`an error repeats ${variable} only if it is no secret`, async (t) => {
    t.after(() => delete process.env[variable]);
    for (const { name, isSecret } of vectors.fileNames) {
      process.env[variable] = name;
      await assert.rejects(connect(["http://127.0.0.1:1"]), (error) => {
        assert.equal(inspect(error).includes("xyzzy"), !isSecret, name);
        assert.equal(inspect(error).includes("a file name was expected"), isSecret, name);
        return true;
      });
    }
  });
}
