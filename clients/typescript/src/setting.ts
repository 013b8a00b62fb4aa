// Settings from files that may change while the program runs, such as those of a mounted Secret.
import { builtin } from "./runtime.js";
import { formatSize } from "./size.js";

/** After how many milliseconds a file is read again. */
const maxAge = 5_000;

export interface SettingFile {
  /** An absolute path, because the program may change its directory. */
  path: string;
  maxBytes: number;
  /** Returns the value, or "" if the text has none. It throws if the text is not valid. */
  parse(text: string): string;
}

/** A value that is fixed, or that follows a file. */
export class Setting {
  readonly #file: SettingFile | undefined;
  #value: string;
  #text = "";
  #readAt = performance.now();

  /** `value` is what the file has now. A pipe is not read again. */
  constructor(value: string, file?: SettingFile) {
    this.#value = value;
    this.#file = file && !isSpecial(file.path) ? file : undefined;
  }

  get mayChange(): boolean {
    return this.#file !== undefined;
  }

  /** The value, which is at most five seconds old. */
  current(): string {
    return performance.now() - this.#readAt < maxAge ? this.#value : this.reread();
  }

  /** The value that the file has now. While the file is missing, empty or not valid, the last value stays. */
  reread(): string {
    this.#readAt = performance.now();
    try {
      if (this.#file && !isSpecial(this.#file.path)) this.#load(this.#file);
    } catch {
      // The file is being replaced.
    }
    return this.#value;
  }

  #load(file: SettingFile): void {
    const text = readText(file);
    if (text === this.#text) return;

    this.#value = file.parse(text) || this.#value;
    this.#text = text;
  }
}

/** Whether a path leads to something other than a regular file, which a second read could block on. */
function isSpecial(path: string): boolean {
  return builtin("node:fs").statSync(path, { throwIfNoEntry: false })?.isFile() === false;
}

/** Reads a file or a pipe, without its byte order mark and surrounding white space. */
export function readText(file: SettingFile): string {
  const bytes = readLimited(file);
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-8"; // PowerShell writes UTF-16
  return new TextDecoder(encoding).decode(bytes).trim();
}

function readLimited({ path, maxBytes }: SettingFile): Uint8Array {
  const fs = builtin("node:fs");
  const bytes = new Uint8Array(maxBytes + 1);
  const file = fs.openSync(path, "r");
  try {
    let length = 0;
    while (length < bytes.length) {
      const read = fs.readSync(file, bytes.subarray(length));
      if (read === 0) return bytes.subarray(0, length);
      length += read;
    }
    throw new RangeError(`${path} is larger than ${formatSize(maxBytes)}`);
  } finally {
    fs.closeSync(file);
  }
}

/** Returns the result of `read`. An error is thrown again, with the source of the setting before its message. */
export function from<T>(source: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new TypeError(`${source}: ${(cause as Error).message}`, { cause });
  }
}
