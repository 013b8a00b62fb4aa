// The connection directory, which is normally a mounted Secret. docs/applications.md describes it.
import { builtin } from "./runtime.js";
import { from, readText, Setting, type SettingFile } from "./setting.js";
import { tokenFormat } from "./token.js";
import { certificatesIn } from "./trust.js";

const formats = {
  url: { maxBytes: 64 << 10, parse: String },
  token: tokenFormat,
  "genesis-hash": { maxBytes: 1 << 10, parse: parseGenesisHash },
  "ca.crt": { maxBytes: 4 << 20, parse: certificatesIn },
};

type FileName = keyof typeof formats;

export class Directory {
  readonly #path: string;

  /** Throws unless the directory has one of the files. */
  constructor(path: string) {
    this.#path = builtin("node:path").resolve(path);

    const names = Object.keys(formats) as FileName[];
    if (!builtin("node:fs").statSync(this.#path, { throwIfNoEntry: false })?.isDirectory()) {
      throw new TypeError(`${this.#path} is not a directory: mount the client's Secret there`);
    }
    if (!names.some((name) => this.#has(name))) {
      throw new TypeError(`${this.#path} has none of the files ${names.join(", ")}: mount the client's Secret there`);
    }
  }

  /** The value of a file, or "" if the file is missing or empty. */
  read(name: FileName): string {
    const file = this.#file(name);
    return from(file.path, () => (this.#has(name) ? file.parse(readText(file)) : ""));
  }

  /** `read` for a file that is read again later. */
  follow(name: FileName): Setting {
    return new Setting(this.read(name), this.#file(name));
  }

  #file(name: FileName): SettingFile {
    return { ...formats[name], path: builtin("node:path").resolve(this.#path, name) };
  }

  #has(name: FileName): boolean {
    return builtin("node:fs").statSync(this.#file(name).path, { throwIfNoEntry: false }) !== undefined;
  }
}

function parseGenesisHash(text: string): string {
  return text && checkGenesisHash(text, "the hash");
}

/** Returns a genesis hash in lower case, or throws an error about `subject`. */
export function checkGenesisHash(hash: string, subject: string): string {
  if (!/^[0-9a-f]{64}$/i.test(hash)) {
    throw new TypeError(`${subject} must have 64 hexadecimal digits: copy it from 'posnet query status'`);
  }
  return hash.toLowerCase();
}
