// Reads the outbox directory of a release up to 0.11.0.
//
// Its files never changed. A name's first value is in NAME.json, and each replacement is in a file whose name is derived
// from the value that it replaces.
import { createHash } from "node:crypto";
import { accessSync, constants, lstatSync } from "node:fs";
import { access, readdir, readFile, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";

import type { Outbox } from "../outbox.js";
import { formatSize } from "../size.js";

export interface FileOutbox extends Outbox {
  get(name: string): Promise<string | undefined>;
}

/**
 * Returns the outbox that an earlier release has written in a directory. It creates and writes nothing. A directory that does
 * not exist is an empty outbox, if that release could have created it. One that disappears is an error.
 */
export function fileOutbox(directory: string): FileOutbox {
  if (typeof directory !== "string" || !directory) throw new TypeError('name the directory of the outbox, such as "outbox"');
  const root = resolve(directory);
  let hasExisted = checkPlace(root);

  return {
    async get(name) {
      const value = await readLatest(root, name);
      try {
        if (value === undefined) await access(root);
        hasExisted = true;
      } catch (error) {
        if (hasExisted || codeOf(error) !== "ENOENT") throw error;
      }
      return value;
    },
  };
}

/** Whether a directory exists. It throws if none could be made there, as below a broken link or a volume that is not mounted. */
function checkPlace(root: string): boolean {
  let nearest = root;
  while (!lstatSync(nearest, { throwIfNoEntry: false }) && nearest !== dirname(nearest)) nearest = dirname(nearest);

  accessSync(nearest, nearest === root ? constants.F_OK : constants.W_OK);
  return nearest === root;
}

/** Follows a name's files to the latest value. */
async function readLatest(root: string, name: string): Promise<string | undefined> {
  const stem = stemOf(name);
  let file = (await findUnescaped(root, name)) ?? `${stem}.json`;
  let value: string | undefined;

  for (;;) {
    const next = await readIfExists(join(root, file));
    if (next === undefined) return value;

    value = next;
    file = `${stem}+${hash(`${file}/${value}`)}.json`; // with the file, so that a repeated value makes no cycle
  }
}

/** Maps different names to different file names, also where case is ignored or some names are devices. */
function stemOf(name: string): string {
  const isPlain = /^[a-z0-9][a-z0-9._-]{0,99}$/.test(name) && !/^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/.test(name);
  if (isPlain) return name;

  const readable = name.slice(0, 40).toLowerCase().replace(/[^a-z0-9-]/g, "_");
  return `${readable}~${hash(name)}`;
}

/** Finds a file that the README's outbox of earlier releases wrote: it used NAME.json for every name. */
async function findUnescaped(root: string, name: string): Promise<string | undefined> {
  const isOtherFile = /[/\0]|[~+][0-9a-f]{64}$/.test(name);
  if (isOtherFile || stemOf(name) === name) return undefined;

  const file = `${name}.json`;
  try {
    await access(join(root, file));
  } catch (error) {
    if (codeOf(error) === "ENOENT" || codeOf(error) === "ENAMETOOLONG") return undefined;
    throw error;
  }

  const files = await readdir(root); // the file may be that of a name in another case
  return files.includes(file) ? file : undefined;
}

const maxFileBytes = 4 << 20;

async function readIfExists(path: string): Promise<string | undefined> {
  let text: string;
  try {
    const { size } = await stat(path);
    if (size > maxFileBytes) throw new Error(`${path} has more than ${formatSize(maxFileBytes)}: restore it from a backup`);
    text = await readFile(path, "utf8");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return undefined;
    throw error;
  }

  if (text === "") throw new Error(`${path} is empty: restore it from a backup`);
  return text;
}

/** Hashes UTF-16, because UTF-8 would merge strings with unpaired surrogates. */
function hash(text: string): string {
  return createHash("sha256").update(text, "utf16le").digest("hex");
}

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code;
}
