// Signed transactions, in the format of outboxes: the JSON body of the request that submits them.
import { bytesToHex, concatBytes, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";

import { parseAddress } from "./address.js";
import type * as api from "./api.js";
import { PosnetError, reason } from "./errors.js";
import { isUnchangedKey, verify } from "./key.js";
import { unlessAborted, until } from "./time.js";
import { type Body, bodyOf, encode, encodeSigned, fieldsOf, idOf, messageOf } from "./transaction.js";

/** The signature of a transaction that has approvals instead. */
const noSignature = "00".repeat(64);
/** The most that the addresses, numbers, heads and signature of a transaction take, and the same for an approval. */
const mostFixedBytes = 183;
const approvalBytes = 135;
const approvalDomain = utf8ToBytes("posnet/approval/v1");

/** Signs with one key. A `Key` is a signer; so is a function that calls a key service. */
export interface Signer {
  readonly address: string;
  /** Returns the 64 bytes of the Ed25519 signature of `message`. */
  sign(message: Uint8Array): Uint8Array | PromiseLike<Uint8Array>;
}

/** Signs nothing after its signal has aborted. */
export class AbortableSigner implements Signer {
  readonly address: string;
  readonly inner: Signer;
  readonly #signal: AbortSignal;

  constructor(inner: Signer, signal: AbortSignal) {
    this.address = inner.address;
    this.inner = inner;
    this.#signal = signal;
  }

  sign(message: Uint8Array): Promise<Uint8Array> {
    return unlessAborted(this.#signal, async () => this.inner.sign(message));
  }
}

/** A transaction with a valid signature. */
export interface Signed {
  id: string;
  body: Body;
  request: { tx: api.TxFields; signature: string; approvals?: api.Approval[] };
}

/** A transaction, and the JSON that submits it. */
export type Sendable = Pick<Signed, "id" | "body"> & { request: Signed["request"] | { transaction: string } };

/** Signs a transaction. An outside signer's signature is verified, so that its fault is not reported as that of the payment. */
export async function sign(signer: Signer, genesisHash: string, body: Body, deadline: number): Promise<Signed> {
  const tx = fieldsOf(body);
  const encoding = encode(body);
  const id = idOf(body, encoding);
  if (needsApproval(body, signer.address.toLowerCase())) {
    const approval = await signApproval(signer, genesisHash, body.from, id, deadline);
    return { id, body, request: { tx, signature: noSignature, approvals: [approval] } };
  }

  try {
    const signature = await signatureOf(signer, messageOf(genesisHash, body, encoding), deadline);
    if (!isLocal(signer)) checkSignature(genesisHash, body, signature);
    return { id, body, request: { tx, signature } };
  } catch (cause) {
    throw signerFailed(body.from, cause);
  }
}

/** Decodes a stored transaction. It throws unless it is signed for this chain. */
export function decode(text: string, genesisHash: string): Signed {
  const { tx, signature, approvals } = JSON.parse(text) as Signed["request"];
  const body = bodyOf(tx);
  const id = idOf(body);
  if (signature === noSignature && approvals?.length) {
    for (const approval of approvals) checkApproval(genesisHash, id, approval);
    return { id, body, request: { tx, signature, approvals } };
  }

  checkSignature(genesisHash, body, signature);
  return { id, body, request: { tx, signature } };
}

function checkSignature(genesisHash: string, body: Body, signature: string): void {
  if (!verify(body.from, messageOf(genesisHash, body), hexToBytes(signature))) {
    throw new Error("the signature is not valid for this account and chain");
  }
}

/** The canonical encoding of a signed transaction, in hexadecimal. */
export function encodingOf({ body, request }: Sendable): string {
  if ("transaction" in request) return request.transaction;
  return bytesToHex(encodeSigned(body, hexToBytes(request.signature), request.approvals ?? []));
}

/** A bound of the length of `encodingOf`, which takes no encoding. */
export function mostDigitsOf({ body: { memo, payload, name }, request }: Sendable): number {
  if ("transaction" in request) return request.transaction.length;

  const variable = memo.length + (payload?.length ?? 0) + (name?.length ?? 0);
  return 2 * (mostFixedBytes + variable + approvalBytes * (request.approvals?.length ?? 0));
}

/** The key that has signed a transaction of one signer. */
export function keyOf({ body, request }: Sendable): string {
  return ("tx" in request && request.approvals?.[0]?.key) || body.from;
}

/** Whether a key signs with an approval. Unlike a deal, an approval's message is short enough for key services. */
export function needsApproval(tx: Pick<Body, "kind" | "from">, key: string): boolean {
  return key !== tx.from || tx.kind === "deal";
}

/** Returns the signer's valid approval, for an account, of the transaction with this ID. */
export async function signApproval(
  signer: Signer,
  genesisHash: string,
  account: string,
  id: string,
  deadline: number,
): Promise<api.Approval> {
  const key = signer.address.toLowerCase();
  try {
    const signature = await signatureOf(signer, approvalMessage(genesisHash, account, id), deadline);
    const approval = { account, key, signature };
    if (!isLocal(signer)) checkApproval(genesisHash, id, approval);
    return approval;
  } catch (cause) {
    throw signerFailed(key, cause);
  }
}

export function checkApproval(genesisHash: string, id: string, { account, key, signature }: api.Approval): void {
  if (!verify(key, approvalMessage(genesisHash, account, id), hexToBytes(signature))) {
    throw new Error(`the signature of key ${key} for ${account} is not of this transaction and chain`);
  }
}

/** Whether a signer is a key in memory, which can neither hang nor sign for another address. */
function isLocal(signer: Signer): boolean {
  return isUnchangedKey(signer instanceof AbortableSigner ? signer.inner : signer);
}

async function signatureOf(signer: Signer, message: Uint8Array, deadline: number): Promise<string> {
  const signing = signer.sign(message);
  return bytesToHex(await (isLocal(signer) ? signing : until(deadline, signing)));
}

function approvalMessage(genesisHash: string, account: string, id: string): Uint8Array {
  return concatBytes(approvalDomain, hexToBytes(genesisHash), parseAddress(account), hexToBytes(id));
}

function signerFailed(key: string, cause: unknown): PosnetError {
  return new PosnetError("signer_failed", `the signer of ${key} failed: ${reason(cause)}`, { cause });
}
