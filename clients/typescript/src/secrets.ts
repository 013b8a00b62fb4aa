// Keeps a secret that was given in place of its file out of errors.
import { builtin, hasBuiltins } from "./runtime.js";

/** Throws if no file has the name, which may then be the secret. The error has only the part that exists, and no cause. */
export function checkFileName(source: string, name: string): void {
  const code = hasBuiltins() ? whyMissing(name) : undefined;
  if (code === undefined) return;

  const { dirname, resolve } = builtin("node:path");
  let known = resolve(String(name));
  while (whyMissing(known) !== undefined && known !== dirname(known)) known = dirname(known);

  const reason = code === "ENOENT" ? "no such file or directory" : code;
  const note = "the rest of the name is not shown: it may be the secret itself";
  throw new TypeError(`${source}: ${resolve(known, "…")}: ${reason} (${note})`);
}

/** The code of the error, such as ENOENT, or undefined if the file exists. */
function whyMissing(path: string): string | undefined {
  try {
    builtin("node:fs").lstatSync(path);
    return undefined;
  } catch (error) {
    return (error as { code?: string }).code ?? (error as Error).name;
  }
}
