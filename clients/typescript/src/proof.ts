import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, concatBytes, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";

import { formatAddress } from "./address.js";
import { asText, wrongType } from "./arguments.js";
import { verify } from "./key.js";
import { carries, checkBranch, findRecovery, parseRecoveries, type Recoveries, type Recovery } from "./recovery.js";

/** What a proof has shown. */
export interface Fact {
  /** The name of the chain. */
  chainID: string;
  /** The time of the block, in RFC 3339: the file existed then. */
  time: string;
  height: number;
  /** How many of the validators signed the block, and their stake in base units. */
  signers: number;
  validators: number;
  signed: bigint;
  total: bigint;
  /** The fingerprint of the trusted recovery record on which the proof rests, if any. */
  recovery?: string;
}

/** The SHA-256 of a file of any size, in hexadecimal. Nothing leaves this machine. */
export async function hashFile(file: Blob): Promise<string> {
  if (typeof file?.stream !== "function") throw wrongType("file", file, "a Blob");

  const hash = sha256.create();
  const reader = file.stream().getReader();
  for (let part = await reader.read(); !part.done; part = await reader.read()) hash.update(part.value);
  return bytesToHex(hash.digest());
}

/**
 * Checks the text of a proof that `posnet notarise` made for the file with this hash, without asking anybody. It returns only if the
 * proof holds, and else throws an error for people. The genesis hash must come from a source that the reader trusts, and not from
 * whoever brought the proof. So must `recoveryFile`, the text of the chain's recovery file, which a proof from after a recovery needs.
 */
export function checkProof(text: string, genesisHash: string, fileHash: string, recoveryFile?: string): Fact {
  asText("genesisHash", genesisHash);
  asText("fileHash", fileHash);

  const proof = parse(text);
  const file = `sha256:${fileHash}`;
  if (proof.file !== file) throw new Error(`this proof is of another file: it names ${quote(proof.file)}, and this file is ${file}`);
  const genesis = base64(proof.genesis);
  const chain = hashOf(genesis);
  const trusted = genesisHash.replace(/\s/g, "").toLowerCase(); // as people paste it
  if (chain !== trusted) throw new Error(`this proof is of another chain: its genesis hash is ${chain}, not ${quote(trusted)}`);

  const recoveries = recoveryFile === undefined ? { all: [], path: [] } : parseRecoveries(recoveryFile, chain);
  const record = findRecovery(recoveries, proof.recovery);

  const [chainID, , , , registered, bonds] = list(decode(genesis), 6);
  const stakes = new Map<string, bigint>();
  for (const bond of list(bonds)) {
    const [, validator, amount] = list(bond, 3);
    stakes.set(hex(validator), (stakes.get(hex(validator)) ?? 0n) + uint(amount));
  }
  let known: Member[] = list(registered).map((v) => {
    const [address, keys] = list(v, 2);
    return { key: hex(list(keys, 3)[0]), stake: stakes.get(hex(address)) ?? 0n };
  });
  if (record) known = record.members;
  let next = ""; // the hash of the validators that the last block names for the one after it
  let last: Block | undefined;
  for (const [i, raw] of proof.blocks.entries()) {
    last = readBlock(raw, { genesis: chain, recoveries, record }, i + 1);
    // Either takes what a false certificate would take: more than a third of the known stake that signs what it knows to be wrong.
    if (last.set !== next && !quorum(known, last.signers)) {
      throw new Error(`this proof is forged or damaged: nothing shows that the validators of its block ${i + 1} are those of the chain`);
    }
    known = last.members;
    next = last.nextSet;
  }
  if (!last) throw new Error("this proof is cut off: it has no blocks");

  const tx = base64(proof.transaction?.bytes);
  if (merkleRoot(tx, proof.transaction) !== last.txRoot) throw new Error("this proof is forged or damaged: its transaction is not in its block");
  const [body] = list(decode(tx)); // the signature and any approvals follow
  const memo = bytes(list(body, list(body).length === 10 ? 10 : 9)[7]); // the tenth field is a name
  if (bytesToHex(memo) !== bytesToHex(utf8ToBytes(file))) throw new Error("this proof was changed: its transaction names another file");
  const time = new Date(Number(last.time)).toISOString();
  if (proof.time !== time) throw new Error(`this proof was changed: the time of its block is ${time}, not ${quote(proof.time)}`);
  if (proof.chainID !== chainID) throw new Error(`this proof was changed: its chain is ${quote(chainID)}, not ${quote(proof.chainID)}`);
  return {
    chainID: proof.chainID,
    time,
    height: Number(last.height),
    signers: last.signers.size,
    validators: known.length,
    signed: sum(known, last.signers),
    total: sum(known),
    ...(record && { recovery: record.fingerprint }),
  };
}

interface RawBlock {
  header: unknown;
  certificate: unknown;
  validators: unknown;
}

interface Proof {
  format: unknown;
  file: unknown;
  time: unknown;
  chainID: string;
  genesis: unknown;
  recovery: unknown;
  blocks: (RawBlock | null)[];
  transaction?: { bytes: unknown; index: unknown; count: unknown; path: unknown };
}

/** What the reader trusts, and the record among these that the proof names. */
interface Trust {
  genesis: string;
  recoveries: Recoveries;
  record: Recovery | undefined;
}

/** A validator: its consensus key and what it weighs. */
interface Member {
  key: string;
  stake: bigint;
}

/** A block that its own validators have made final. */
interface Block {
  height: bigint;
  time: bigint;
  txRoot: string;
  set: string;
  nextSet: string;
  members: Member[];
  signers: Set<string>;
}

const formats: unknown[] = ["posnet-proof-1", "posnet-proof-2", "posnet-proof-3"];

function parse(text: string): Proof {
  let proof: Proof | null;
  try {
    proof = JSON.parse(text);
  } catch {
    throw damaged();
  }
  if (!proof || !formats.includes(proof.format)) {
    throw new Error(`this is no proof that this program can read: its format is ${quote(proof?.format)}`);
  }
  if (!Array.isArray(proof.blocks)) throw new Error("this proof is cut off: it has no blocks");
  return proof;
}

function readBlock(raw: RawBlock | null, trust: Trust, place: number): Block {
  const [header, certificate, validators] = [base64(raw?.header), base64(raw?.certificate), base64(raw?.validators)];
  const fields = list(decode(header), 15);
  const set = hashOf(validators);
  if (set !== hex(fields[12])) throw new Error("this proof is forged or damaged: the validators are not those that the header names");
  const members = list(decode(validators)).map((v) => {
    const [, keys, stake] = list(v, 3);
    return { key: hex(list(keys, 3)[0]), stake: uint(stake) };
  });
  checkBranch(trust.recoveries, trust.record, uint(fields[2]), hashOf(header));
  const notFinal = (why: string) => new Error(`this proof is forged or damaged: its block ${place} is not final: ${why}`);

  const [height, , blockHash, bitmap, signatures] = list(decode(certificate), 5);
  if (height !== fields[2] || hex(blockHash) !== hashOf(header)) throw notFinal("the certificate is of another block");
  const bits = bytes(bitmap);
  const signed = members.filter((_, i) => (bits[i >> 3]! >> (i & 7)) & 1);
  if (signed.length !== list(signatures).length) throw notFinal("there is not one signature for each who signed");
  const signers = new Set(signed.map((m) => m.key));
  const voters = votersOf(trust, uint(height), set, members).filter((v) => quorum(v.members, signers));
  if (voters.length === 0) throw notFinal("those who signed hold not more than two thirds of the stake");
  // A precommit is [2, height, round, blockHash], of which the certificate has the last three in the same bytes.
  let end = 1;
  for (let i = 0; i < 3; i++) end = decodeAt(certificate, end)[1];
  const haveSigned = (v: Voters): boolean => {
    const vote = concatBytes(utf8ToBytes("posnet/vote/v1"), hexToBytes(v.domain), Uint8Array.of(0x84, 2), certificate.subarray(1, end));
    const keys = new Set(v.members.map((m) => m.key));
    return signed.every((m, i) => keys.has(m.key) && verify(formatAddress(hexToBytes(m.key)), vote, bytes(list(signatures)[i])));
  };
  if (!voters.some(haveSigned)) throw notFinal("a signature is wrong");
  return { height: uint(fields[2]), time: uint(fields[5]), txRoot: hex(fields[8]), set, nextSet: hex(fields[13]), members, signers };
}

/** Validators that can make a block final, and the hash that their votes name: of the genesis, or of a recovery record. */
interface Voters {
  members: Member[];
  domain: string;
}

/** Who can certify the block of a height, whose header names a set with these members. */
function votersOf({ genesis, recoveries }: Trust, height: bigint, set: string, members: Member[]): Voters[] {
  const opening = recoveries.path.filter((r) => r.blockHeight === height).pop();
  if (opening && opening.set !== set) {
    throw new Error(`this proof is forged or damaged: block ${height} does not name the members of the recovery ${opening.fingerprint}`);
  }
  const carrying = recoveries.path.filter((r) => carries(r, height));
  return [{ members, domain: opening?.fingerprint ?? genesis }, ...carrying.map((r) => ({ members: r.members, domain: r.fingerprint }))];
}

function sum(members: Member[], only?: Set<string>): bigint {
  return members.reduce((all, m) => (!only || only.has(m.key) ? all + m.stake : all), 0n);
}

/** Whether the signers hold more than two thirds of the stake. */
function quorum(members: Member[], signers: Set<string>): boolean {
  return 3n * sum(members, signers) > 2n * sum(members);
}

/** The root that an inclusion proof leads to (RFC 9162, section 2.1.3.2). */
function merkleRoot(leaf: Uint8Array, place: Proof["transaction"]): string {
  let [at, end] = [Number(place?.index), Number(place?.count) - 1];
  if (!(Number.isInteger(at) && Number.isInteger(end) && at >= 0 && at <= end && end < 2 ** 31)) throw damaged();
  let root = sha256(concatBytes(Uint8Array.of(0), leaf));
  for (const beside of list(place?.path as Item)) {
    if (typeof beside !== "string" || end === 0) throw damaged();
    const left = at % 2 === 1 || at === end;
    root = sha256(concatBytes(Uint8Array.of(1), ...(left ? [hexToBytes(beside), root] : [root, hexToBytes(beside)])));
    for (; left && at % 2 === 0 && at !== 0; at >>= 1) end >>= 1;
    at >>= 1;
    end >>= 1;
  }
  return end === 0 ? bytesToHex(root) : "";
}

const damaged = () => new Error("this is no proof, or a damaged one: get it again");
const quote = (value: unknown) => JSON.stringify(value)?.slice(0, 100);
const hashOf = (data: Uint8Array) => bytesToHex(sha256(data));

function base64(text: unknown): Uint8Array {
  try {
    if (typeof text === "string") return Uint8Array.fromBase64(text);
  } catch {
    // said below
  }
  throw damaged();
}

/** What the chain encodes in CBOR (RFC 8949): no maps, tags or floats. */
type Item = bigint | Uint8Array | string | Item[] | undefined;

function decode(data: Uint8Array): Item {
  const [item, end] = decodeAt(data, 0);
  if (end !== data.length) throw damaged();
  return item;
}

/** The item at a place, and where the next one begins. */
function decodeAt(data: Uint8Array, at: number): [Item, number] {
  const first = data[at++];
  if (first === undefined) throw damaged();
  const [type, short] = [first >> 5, first & 31];
  let n = BigInt(short);
  if (short > 27) throw damaged();
  if (short > 23) {
    const size = 2 ** (short - 24);
    n = BigInt(`0x0${bytesToHex(data.subarray(at, at + size))}`);
    at += size;
  }
  if (type === 0) return [n, at];
  if (n > data.length - at) throw damaged(); // each item takes a byte or more
  const length = Number(n);
  if (type === 2) return [data.subarray(at, at + length), at + length];
  if (type === 3) return [new TextDecoder().decode(data.subarray(at, at + length)), at + length];
  if (type !== 4) throw damaged();
  const items: Item[] = [];
  while (items.length < length) {
    const [item, next] = decodeAt(data, at);
    items.push(item);
    at = next;
  }
  return [items, at];
}

function list(item: Item, length?: number): Item[] {
  if (!Array.isArray(item) || (length !== undefined && item.length !== length)) throw damaged();
  return item;
}

function bytes(item: Item): Uint8Array {
  if (!(item instanceof Uint8Array)) throw damaged();
  return item;
}

function uint(item: Item): bigint {
  if (typeof item !== "bigint") throw damaged();
  return item;
}

const hex = (item: Item) => bytesToHex(bytes(item));
