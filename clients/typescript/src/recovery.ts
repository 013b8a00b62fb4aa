// The recovery file, as far as proofs need it. Section 19 of docs/protocol.md specifies it.
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, concatBytes, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";

import { parseAddress } from "./address.js";
import { encode, head, type Item } from "./cbor.js";

/** A record that has replaced the validators of a halted chain. Hashes and keys are hexadecimal. */
export interface Recovery {
  fingerprint: string;
  genesisHash: string;
  previous: string;
  /** The height at which the chain has halted, and the hash of the block before it. */
  height: bigint;
  parent: string;
  /** The hash of the block of that height, if the record carries one. */
  carried: string | undefined;
  /** The height of the block that contains the record. */
  blockHeight: bigint;
  members: { key: string; stake: bigint }[];
  /** The hash of the members as a validator set. */
  set: string;
}

/** The records of a file. The chain follows those of the path, oldest first. The others were replaced. */
export interface Recoveries {
  all: Recovery[];
  path: Recovery[];
}

interface RawValidator {
  address: string;
  keys: { consensusKey: string; vrfKey: string; peerKey: string };
  stake: string;
}

interface RawRecord {
  genesisHash: string;
  previous: string;
  replaces?: string[] | null;
  height: number;
  parent: string;
  carried?: { height: number; round: number; blockHash: string; signers: string; signatures: string[] | null } | null;
  round: number;
  acceptLoss: boolean;
  emptyUntil: number;
  members: RawValidator[];
  removed?: RawValidator[] | null;
  heirs?: { address: string; lost: string; stakers?: string[] | null }[] | null;
  reason: string;
}

const noRecord = "0".repeat(64);

/** Reads the text of a recovery file for a chain. It throws an error for people if the file is damaged or of another chain. */
export function parseRecoveries(text: string, genesisHash: string): Recoveries {
  let recoveries: Recoveries;
  try {
    recoveries = read(text);
  } catch (cause) {
    throw new Error("this is no recovery file that this program can read, or a damaged one: get it again", { cause });
  }
  const foreign = recoveries.all.find((r) => r.genesisHash !== genesisHash);
  if (foreign) throw new Error(`the recovery is for the chain with the genesis hash ${foreign.genesisHash}, not ${genesisHash}`);
  return recoveries;
}

function read(text: string): Recoveries {
  const file: { format: string; fingerprint: string; records: RawRecord[] } = JSON.parse(text.trim());
  if (file.format !== "posnet-recovery-1") throw new TypeError("its format is unknown");
  const all = file.records.map(readRecord);
  const newest = all[all.length - 1];
  if (!newest || newest.fingerprint !== file.fingerprint) throw new TypeError("it does not have the fingerprint that it states");

  const path = [newest];
  while (path[0]!.previous !== noRecord) {
    const previous = all.find((r) => r.fingerprint === path[0]!.previous);
    if (!previous) throw new TypeError("an earlier record is missing");
    path.unshift(previous);
  }
  return { all, path };
}

function readRecord(raw: RawRecord): Recovery {
  const hash = (text: string): string => bytesToHex(hexToBytes(text));
  return {
    fingerprint: bytesToHex(sha256(concatBytes(utf8ToBytes("posnet/recovery/v1"), encodeRecord(raw)))),
    genesisHash: hash(raw.genesisHash),
    previous: hash(raw.previous),
    height: BigInt(raw.height),
    parent: hash(raw.parent),
    carried: raw.carried ? hash(raw.carried.blockHash) : undefined,
    blockHeight: BigInt(raw.height) + (raw.carried ? 1n : 0n),
    members: raw.members.map((m) => ({ key: hash(m.keys.consensusKey), stake: BigInt(m.stake) })),
    set: bytesToHex(sha256(encode(raw.members.map(validatorItem)))),
  };
}

const textType = 3;
const listType = 4;
const simple = { false: 0xf4, true: 0xf5, null: 0xf6 };

function encodeRecord(r: RawRecord): Uint8Array {
  const reason = utf8ToBytes(r.reason);
  const heirs = (r.heirs ?? []).map((heir) => {
    const stakers = Uint8Array.from((heir.stakers ?? []).flatMap((staker) => [...parseAddress(staker)]));
    return [parseAddress(heir.address), parseAddress(heir.lost), stakers];
  });
  const fields = [
    encode(hexToBytes(r.genesisHash)),
    encode(hexToBytes(r.previous)),
    encode((r.replaces ?? []).map((hash) => hexToBytes(hash))),
    encode(BigInt(r.height)),
    encode(hexToBytes(r.parent)),
    r.carried ? encode(certificateItem(r.carried)) : Uint8Array.of(simple.null),
    encode(BigInt(r.round)),
    Uint8Array.of(r.acceptLoss ? simple.true : simple.false),
    encode(BigInt(r.emptyUntil)),
    encode(r.members.map(validatorItem)),
    encode((r.removed ?? []).map(validatorItem)),
    encode(heirs),
    concatBytes(head(textType, BigInt(reason.length)), reason),
  ];
  return concatBytes(head(listType, BigInt(fields.length)), ...fields);
}

function certificateItem(c: NonNullable<RawRecord["carried"]>): Item {
  const signers = Uint8Array.fromBase64(c.signers);
  const signatures = (c.signatures ?? []).map((signature) => hexToBytes(signature));
  return [BigInt(c.height), BigInt(c.round), hexToBytes(c.blockHash), signers, signatures];
}

function validatorItem(v: RawValidator): Item {
  const keys = [v.keys.consensusKey, v.keys.vrfKey, v.keys.peerKey].map((key) => hexToBytes(key));
  return [parseAddress(v.address), keys, BigInt(v.stake)];
}

/** The trusted record that a proof names, or undefined if it names none. */
export function findRecovery(trusted: Recoveries, fingerprint: unknown): Recovery | undefined {
  if (fingerprint === undefined) return undefined;
  if (typeof fingerprint !== "string" || !/^[0-9a-f]{64}$/.test(fingerprint)) throw new Error("this is no proof, or a damaged one: get it again");

  const record = trusted.all.find((r) => r.fingerprint === fingerprint);
  if (!record) {
    throw new Error(
      `this proof says that the chain's validators were replaced by a recovery with the fingerprint ${fingerprint}, ` +
        "which is not among those that you trust: get the newest recovery file from the source of the genesis hash",
    );
  }
  if (!trusted.path.includes(record)) throw abandoned(`its recovery ${fingerprint} was replaced`);
  return record;
}

/** Whether a record names the block of a height. */
export function carries(record: Recovery, height: bigint): boolean {
  return record.carried !== undefined && record.height === height;
}

/** Throws if the trusted records have abandoned a block, or if it does not follow from the record that its proof names. */
export function checkBranch(trusted: Recoveries, named: Recovery | undefined, height: bigint, hash: string): void {
  let last: Recovery | undefined;
  for (const r of trusted.path) {
    const isWrongParent = r.height === height + 1n && r.parent !== hash;
    const isNotCarried = carries(r, height) && r.carried !== hash;
    if (isWrongParent || isNotCarried) throw abandoned(`the recovery ${r.fingerprint} names another block ${height}`);
    if (r.blockHeight <= height) last = r;
  }

  if (last === named || (named && carries(named, height))) return;
  if (named && height < named.height) throw new Error(`this proof is forged or damaged: its block of height ${height} is older than its recovery`);
  throw abandoned(`its block of height ${height} does not follow the recovery ${last?.fingerprint}`);
}

function abandoned(why: string): Error {
  return new Error(`this proof is of an abandoned branch: ${why}`);
}
