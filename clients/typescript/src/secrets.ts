// Keeps a secret that was given in place of its file out of errors. clients/vectors.json has examples.
import { builtin, hasBuiltins } from "./runtime.js";

/** The length of the shortest token. */
const minSecret = 16;

/** Throws, without repeating the name, if no file has it and it may be a secret. */
export function checkFileName(source: string, name: string): void {
  if (hasBuiltins() && mayBeSecret(String(name).trim())) {
    throw new TypeError(`${source}: a file name was expected; the value is not shown, as it may be the secret itself`);
  }
}

function mayBeSecret(name: string): boolean {
  const { existsSync } = builtin("node:fs");
  if (existsSync(name)) return false;
  if (/-----BEGIN |:\/\/|:\S*@|\n|password *=/i.test(name)) return true;

  const unquoted = name.replace(/^["']+|["']+$/g, "");
  const [word = ""] = unquoted.split(" "); // a token may be followed by its name
  if (word.length < minSecret || /\.[a-z][a-z0-9]{0,5}$/i.test(word)) return false;
  if (/\.(csv|tsv|xlsx?|ods|txt|json|ya?ml|pem)$/i.test(unquoted) && isWritten(word)) return false;
  if (!/[/\\]/.test(word)) return true;

  const isLikeBase64 = /^[\w+/=-]+$/.test(word) && word.replace(/[^A-Z]/g, "").length >= 4;
  const isPath = word.startsWith("/") && isWritten(word); // a password may have slashes between its words
  return isLikeBase64 && !isPath && !existsSync(/^\/*[^/]*/.exec(word)?.[0] ?? "");
}

/** Reports whether a text has only words and numbers, such as POSNET_KEY. A generated one mixes cases and digits. */
function isWritten(text: string): boolean {
  const parts = text.match(/[A-Za-z0-9+=]+/g) ?? [];
  return parts.every((part) => /^([a-z]*([A-Z][a-z]{2,})*|[A-Z]*)[0-9]{0,8}$/.test(part));
}
