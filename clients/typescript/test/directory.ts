import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";

/** Creates a directory that is removed when the test ends. */
export function temporaryDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), "posnet-client-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Creates a temporary directory in which the package is installed. */
export function temporaryProject(t: TestContext): string {
  const directory = temporaryDirectory(t);
  mkdirSync(join(directory, "node_modules/@posnet"), { recursive: true });
  symlinkSync(join(import.meta.dirname, ".."), join(directory, "node_modules/@posnet/client"), "junction");
  return directory;
}
