// The name in an approval file of version 1, as releases up to 0.10.0 wrote it: as white space, which JSON ignores. Its bits follow
// the opening brace, a space for 0 and a tab for 1.

/** The name is not verified: an editor may have changed the white space. */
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
