import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import { test } from "node:test";

import * as main from "../dist/index.js";
import * as forNode from "../dist/node/index.js";
import { temporaryProject } from "./directory.ts";

const root = join(import.meta.dirname, "..");

test("require gives the same classes as import", (t) => {
  const required = createRequire(join(temporaryProject(t), "main.js"))("@posnet/client");
  assert.equal(required.PosnetError, main.PosnetError);
});

test("a loader that cannot require ES modules gets all exports", (t) => {
  const program = `console.log(JSON.stringify(["", "/node"].map((entry) => Object.keys(require("@posnet/client" + entry)).sort())))`;
  const options = { cwd: temporaryProject(t), encoding: "utf8" } as const;
  const printed = execFileSync(process.execPath, ["--no-require-module", "-e", program], options);
  assert.deepEqual(JSON.parse(printed), [Object.keys(main), Object.keys(forNode)]);
});

test("TypeScript 5 finds the types from a CommonJS file", (t) => {
  const ts = createRequire(join(root, "typescript5/package.json"))("typescript");
  const file = join(temporaryProject(t), "main.ts");

  for (const [module, directory] of [["CommonJS", "dist"], ["Node16", "dist/cjs"]] as const) {
    for (const entry of ["", "/node"]) {
      const found = ts.resolveModuleName(`@posnet/client${entry}`, file, { module: ts.ModuleKind[module] }, ts.sys);
      assert.equal(relative(root, found.resolvedModule.resolvedFileName), join(directory, entry, "index.d.ts"));
    }
  }
});
