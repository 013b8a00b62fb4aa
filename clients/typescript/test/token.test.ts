import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { tokenFromEnvironment } from "../dist/token.js";
import { temporaryDirectory } from "./directory.ts";

test("the token comes from the variable, else from a file of limited size", (t) => {
  const file = join(temporaryDirectory(t), "tokens");
  process.env.POSNET_API_TOKEN = "";
  process.env.POSNET_API_TOKEN_FILE = file;
  assert.throws(tokenFromEnvironment, /POSNET_API_TOKEN_FILE: .*no such file/);

  writeFileSync(file, "#old\r\nother ann read-only # May\r\n right shop\r\nnext");
  assert.equal(tokenFromEnvironment(), "right");

  writeFileSync(file, "# none\n");
  assert.throws(tokenFromEnvironment, /has no token/);

  writeFileSync(file, "token\n".repeat(20_000));
  assert.throws(tokenFromEnvironment, /larger than 64 KiB/);

  process.env.POSNET_API_TOKEN = "own";
  assert.equal(tokenFromEnvironment(), "own");
});
