// The API token of the environment. Browsers have none.

const maxFileBytes = 64 << 10;

/** The parts of Node's `process` that are used here. An import of node:fs would break the bundles for browsers. */
interface Process {
  env?: Record<string, string | undefined>;
  getBuiltinModule?(name: "node:fs"): FileSystem;
}

interface FileSystem {
  openSync(path: string, flags: "r"): number;
  readSync(file: number, into: Uint8Array): number;
  closeSync(file: number): void;
}

/** POSNET_API_TOKEN, else a token of the file that POSNET_API_TOKEN_FILE names, else "". */
export function tokenFromEnvironment(): string {
  const { process } = globalThis as { process?: Process };
  const token = process?.env?.POSNET_API_TOKEN?.trim() ?? "";
  const path = process?.env?.POSNET_API_TOKEN_FILE?.trim();
  if (token || !path || !process?.getBuiltinModule) return token;

  let bytes: Uint8Array;
  try {
    bytes = readLimited(process.getBuiltinModule("node:fs"), path);
  } catch (cause) {
    throw new TypeError(`POSNET_API_TOKEN_FILE: ${(cause as Error).message}`, { cause });
  }

  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-8"; // PowerShell writes UTF-16
  const first = firstToken(new TextDecoder(encoding).decode(bytes));
  if (!first) throw new TypeError(`POSNET_API_TOKEN_FILE: ${path} has no token`);
  return first;
}

/** Reads a file or a pipe of at most maxFileBytes. */
function readLimited(fs: FileSystem, path: string): Uint8Array {
  const bytes = new Uint8Array(maxFileBytes + 1);
  const file = fs.openSync(path, "r");
  try {
    let length = 0;
    while (length < bytes.length) {
      const read = fs.readSync(file, bytes.subarray(length));
      if (read === 0) return bytes.subarray(0, length);
      length += read;
    }
    throw new RangeError(`${path} is larger than ${maxFileBytes >> 10} KiB`);
  } finally {
    fs.closeSync(file);
  }
}

/** Of lines `TOKEN [NAME [read-only]]`, the first token that may submit, else the first. */
function firstToken(text: string): string | undefined {
  const entries = text
    .split(/[\r\n]/)
    .map((line) => line.replace(/(^|\s)#.*/, "").trim())
    .filter((line) => line !== "")
    .map((line) => line.split(/\s+/));
  const submitting = entries.find((words) => words.at(-1) !== "read-only");
  return (submitting ?? entries[0])?.[0];
}
