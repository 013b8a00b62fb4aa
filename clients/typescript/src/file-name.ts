// The name in the text of an approval file. Release 0.4.0 refuses a file with another field or version, so the name is
// written as white space, which JSON ignores: its bits follow the opening brace, a space for 0 and a tab for 1.
import { utf8ToBytes } from "@noble/hashes/utils.js";

/** The length of the longest name that a file carries, in bytes. */
const longestName = 1024;

/** Inserts a name into the text of a JSON object. */
export function withName(text: string, name: string): string {
  const bytes = utf8ToBytes(name);
  if (bytes.length > longestName) return text;

  const bits = Array.from(bytes, (byte) => byte.toString(2).padStart(8, "0")).join("");
  return `{${bits.replaceAll("0", " ").replaceAll("1", "\t")}${text.slice(1)}`;
}

/** Returns what `withName` has inserted. It is not verified: an editor may have changed the white space. */
export function nameIn(text: string): string | undefined {
  const [, space = ""] = /\{([ \t]*)/.exec(text) ?? [];
  const octets = space.replaceAll(" ", "0").replaceAll("\t", "1").match(/.{8}/g) ?? [];
  const bytes = Uint8Array.from(octets, (bits) => Number.parseInt(bits, 2));

  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes) || undefined;
  } catch {
    return undefined;
  }
}
