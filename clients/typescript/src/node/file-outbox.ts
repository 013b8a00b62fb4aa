// An outbox in a directory, with compare-and-swap between processes and no locks.
//
// Files never change. A name's first value is in NAME.json, and each replacement is in a file whose name is derived
// from the value that it replaces. A writer hard-links a complete file to that name, which only one writer can do.
// A crash leaves the old value or the new one, and possibly a file `.tmp-*`, which is never read.
//
// Each file is synced before it is linked. Concurrent calls share the sync of the directory: each waits for one that
// began after it had made or seen its link.
import { createHash, randomUUID } from "node:crypto";
import { mkdirSync } from "node:fs";
import { access, link, open, readdir, readFile, stat, unlink } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";

import type { Outbox } from "../outbox.js";
import { Recent } from "../recent.js";
import { formatSize } from "../size.js";
import { inRounds, untilDone } from "./shared-work.js";

/** How many of its own files an outbox remembers as durable. */
const mostRemembered = 4096;

export interface FileOutbox extends Outbox {
  get(name: string): Promise<string | undefined>;
  put(name: string, signed: string, replaces?: string): Promise<void>;
}

/**
 * Returns an outbox that several processes can share. It creates the directory if necessary. The file system must
 * support hard links. Permissions follow the umask.
 */
export function fileOutbox(directory: string): FileOutbox {
  if (typeof directory !== "string" || !directory) throw new TypeError('name the directory of the outbox, such as "outbox"');
  const root = resolve(directory);
  const firstCreated = mkdirSync(root, { recursive: true });
  const durable = new Recent<string, true>(mostRemembered);

  const syncRoot = inRounds(() => syncDirectory(root));
  const checkRoot = inRounds(() => access(root));
  const syncCreated = untilDone(async () => {
    if (firstCreated) await syncParents(root, firstCreated);
  });

  return {
    async get(name) {
      const { value, file } = await readLatest(root, name);

      if (file === undefined) await checkRoot(); // a directory that is gone must not look empty
      else if (!durable.get(file)) await syncRoot(); // the writer may have crashed before it made the link durable
      return value;
    },

    async put(name, signed, replaces) {
      if (!signed) throw new TypeError("an outbox cannot store an empty value");
      await syncCreated();

      const { value, nextFile } = await readLatest(root, name);
      if (value !== (replaces ?? undefined)) return;

      await createOnce(root, nextFile, signed);
      await syncRoot();
      durable.set(nextFile, true);
    },
  };
}

interface Latest {
  value: string | undefined;
  /** The file that has the value. */
  file: string | undefined;
  /** The file that its replacement must have. */
  nextFile: string;
}

/** Follows a name's files to the latest value. */
async function readLatest(root: string, name: string): Promise<Latest> {
  const stem = stemOf(name);
  let nextFile = (await findUnescaped(root, name)) ?? `${stem}.json`;
  let value: string | undefined;
  let file: string | undefined;

  for (;;) {
    const next = await readIfExists(join(root, nextFile));
    if (next === undefined) return { value, file, nextFile };

    value = next;
    file = nextFile;
    nextFile = `${stem}+${hash(`${nextFile}/${value}`)}.json`; // with the file, so that a repeated value makes no cycle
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

/** Creates a complete file, unless it exists. It is durable after the next sync of the directory. */
async function createOnce(root: string, file: string, text: string): Promise<void> {
  const temporary = join(root, `.tmp-${randomUUID()}`);
  const handle = await open(temporary, "wx");
  try {
    await handle.writeFile(text);
    await handle.sync();
    await link(temporary, join(root, file));
  } catch (error) {
    if (codeOf(error) !== "EEXIST") throw error;
  } finally {
    await handle.close();
    await unlink(temporary).catch((error: unknown) => {
      if (codeOf(error) !== "ENOENT") throw error;
    });
  }
}

/** Makes new directories durable, from `directory` up to `firstCreated`. */
async function syncParents(directory: string, firstCreated: string): Promise<void> {
  const parent = dirname(directory);
  await syncDirectory(parent);
  if (directory !== firstCreated && parent !== directory) await syncParents(parent, firstCreated);
}

async function syncDirectory(path: string): Promise<void> {
  if (process.platform === "win32") return access(path); // Windows cannot sync a directory

  const handle = await open(path, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Hashes UTF-16, because UTF-8 would merge strings with unpaired surrogates. */
function hash(text: string): string {
  return createHash("sha256").update(text, "utf16le").digest("hex");
}

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code;
}
