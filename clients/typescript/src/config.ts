// Decides where each setting of a connection comes from: an argument, the environment or the connection directory.
import { asText, warn } from "./arguments.js";
import { checkGenesisHash, Directory } from "./directory.js";
import type { Outbox } from "./outbox.js";
import { variable } from "./runtime.js";
import { checkFileName } from "./secrets.js";
import { from, Setting } from "./setting.js";
import { checkToken, tokenFileOfEnvironment, tokenFromEnvironment } from "./token.js";
import type { Fetch } from "./trust.js";

export interface ConnectOptions {
  /** How long each call tries, in milliseconds. The default is 60,000. */
  timeout?: number | undefined;
  /** The API token. The default is POSNET_API_TOKEN, else the file POSNET_API_TOKEN_FILE, else the directory's. */
  token?: string | undefined;
  /** The chain to use, as 64 hexadecimal digits. The default is the directory's, else that of the first answer. */
  genesisHash?: string | undefined;
  /**
   * A directory with any of the files `url`, `token`, `genesis-hash` and `ca.crt`, which win over the environment.
   * The default is POSNET_CONNECTION_DIR, whose files yield to the other variables. "" is no directory.
   */
  connectionDir?: string | undefined;
  /** Receives the error of each request that a node could not answer. `follow` reports outages in no other way. */
  onOutage?: ((error: Error) => void) | undefined;
  /** Sends all requests in place of the global `fetch`, as through a proxy. A directory's `ca.crt` does not apply to it. */
  fetch?: Fetch | undefined;
  /** Ends `connect`, but no later call. */
  signal?: AbortSignal | undefined;
  /** The outbox of an earlier release, for calls that name none. */
  outbox?: Outbox | undefined;
}

export const connectOptions = [
  "timeout", "token", "genesisHash", "connectionDir", "onOutage", "fetch", "signal", "outbox",
] as const;

export interface Config {
  urls: string[];
  token: Setting;
  /** Certificates in PEM, which are trusted in addition to those of the process. */
  authorities: Setting;
  /** Empty if any chain will do. */
  genesisHash: string;
  hasDirectory: boolean;
  onOutage: ConnectOptions["onOutage"];
  fetch: Fetch | undefined;
}

/** Reads the settings. It throws a TypeError that names the source of one that is not valid. */
export function configure(urls: string[], options: ConnectOptions): Config {
  const { connectionDir, token, genesisHash, onOutage, fetch } = options;
  if (token !== undefined) asText("token", token);
  if (genesisHash !== undefined) asText("genesisHash", genesisHash);
  if (onOutage && typeof onOutage !== "function") warn("`onOutage` is not a function, so no outage is reported");
  if (fetch && typeof fetch !== "function") warn("`fetch` is not a function, so the global one is used");

  const isOption = connectionDir !== undefined;
  const path = connectionDir ?? variable("POSNET_CONNECTION_DIR");
  const source = isOption ? "connectionDir" : "POSNET_CONNECTION_DIR";
  if (path) checkFileName(source, path);
  const directory = path ? from(source, () => new Directory(path)) : undefined;

  return {
    urls: urls.length > 0 ? urls : defaultURLs(directory, isOption),
    token: token === undefined ? defaultToken(directory, isOption) : new Setting(checkToken(token.trim())),
    authorities: directory?.follow("ca.crt") ?? new Setting(""),
    genesisHash: genesisHash === undefined ? defaultChain(directory) : checkGenesisHash(genesisHash, "genesisHash"),
    hasDirectory: directory !== undefined,
    onOutage: typeof onOutage === "function" ? onOutage : undefined,
    fetch: typeof fetch === "function" ? fetch : undefined,
  };
}

function defaultURLs(directory: Directory | undefined, directoryFirst: boolean): string[] {
  const ofEnvironment = variable("POSNET_NODE");
  const list = ofEnvironment && !directoryFirst ? ofEnvironment : directory?.read("url") || ofEnvironment;

  const urls = list.split(/[,\r\n]/).map((url) => url.trim()).filter((url) => url !== "");
  if (urls.length === 0) {
    const others = "or set POSNET_NODE, or POSNET_CONNECTION_DIR to a directory with the file url";
    throw new TypeError(`name at least one node, such as ["https://node.example"], ${others}`);
  }
  return urls;
}

function defaultToken(directory: Directory | undefined, directoryFirst: boolean): Setting {
  const inEnvironment = Boolean(variable("POSNET_API_TOKEN") || variable("POSNET_API_TOKEN_FILE"));
  if (directory && !inEnvironment) return directory.follow("token");

  const preferred = directoryFirst ? directory?.follow("token") : undefined;
  return preferred?.current() ? preferred : new Setting(tokenFromEnvironment(), tokenFileOfEnvironment());
}

function defaultChain(directory: Directory | undefined): string {
  return directory?.read("genesis-hash") ?? "";
}
