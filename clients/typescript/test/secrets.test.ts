import assert from "node:assert/strict";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { inspect } from "node:util";

import { connect } from "../dist/index.js";

const secrets = [
  "xyzzy",
  "7f3a9c1d5e7b2a4cxyzzy.prod",
  "xyzzy/payments/xyzzy",
  "/Qx+xyzzy//In/xyzzy==",
  "xyzzy".repeat(1000),
  "-----BEGIN EXAMPLE-----\nxyzzy\n-----END EXAMPLE-----",
];

/** The whole error, with its causes, for a value of an option or a variable. */
async function errorOf(setting: string, value: string): Promise<string> {
  const isOption = setting === "connectionDir";
  if (!isOption) process.env[setting] = value;
  try {
    await connect(["http://127.0.0.1:1"], isOption ? { connectionDir: value } : {});
  } catch (error) {
    return inspect(error);
  } finally {
    delete process.env[setting];
  }
  return assert.fail(`${setting} is accepted`);
}

for (const setting of ["POSNET_API_TOKEN_FILE", "POSNET_CONNECTION_DIR", "connectionDir"]) {
  test(`an error has ${setting} and only the part of its path that exists`, async () => {
    for (const secret of secrets) assert.doesNotMatch(await errorOf(setting, secret), /xyzzy/);

    const error = await errorOf(setting, join(tmpdir(), "xyzzy", "token"));
    assert.ok(error.includes(`${setting}: ${join(tmpdir(), "…")}: no such file`), error);
  });
}
