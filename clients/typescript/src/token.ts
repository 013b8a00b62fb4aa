// API tokens in the environment and in files. Browsers have neither.
import { builtin, hasBuiltins, variable } from "./runtime.js";
import { checkFileName } from "./secrets.js";
import { from, readText, type SettingFile } from "./setting.js";

export const tokenFormat = { maxBytes: 64 << 10, parse: firstToken };

/** The file that POSNET_API_TOKEN_FILE names, unless POSNET_API_TOKEN overrides it. */
export function tokenFileOfEnvironment(): SettingFile | undefined {
  const path = variable("POSNET_API_TOKEN_FILE");
  if (variable("POSNET_API_TOKEN") || !path || !hasBuiltins()) return undefined;
  checkFileName("POSNET_API_TOKEN_FILE", path);
  return { ...tokenFormat, path: builtin("node:path").resolve(path) };
}

/** A token of POSNET_API_TOKEN, else of the file that POSNET_API_TOKEN_FILE names, else "". */
export function tokenFromEnvironment(): string {
  const file = tokenFileOfEnvironment();
  if (file) return from("POSNET_API_TOKEN_FILE", () => requireToken(readText(file), file.path));

  const value = variable("POSNET_API_TOKEN");
  const hasSeveralWords = /\s/.test(value);
  return from("POSNET_API_TOKEN", () => (hasSeveralWords ? requireToken(value, "its value") : checkToken(value)));
}

/** Returns a token that a header can carry, or throws an error that does not show it. */
export function checkToken(token: string): string {
  if (!/^[ -~]*$/.test(token)) throw new TypeError("the API token must be one line of ASCII: copy it again");
  return token;
}

function requireToken(text: string, source: string): string {
  const token = firstToken(text);
  if (!token) throw new TypeError(`${source} has no token`);
  return token;
}

/** Of lines `TOKEN [NAME [read-only]]`, the first token that may submit, else the first, else "". */
function firstToken(text: string): string {
  const entries = text
    .split(/[\r\n]/)
    .map((line) => line.replace(/(^|\s)#.*/, "").trim())
    .filter((line) => line !== "")
    .map((line) => line.split(/\s+/));
  const submitting = entries.find((words) => words.at(-1) !== "read-only");
  return checkToken((submitting ?? entries[0])?.[0] ?? "");
}
