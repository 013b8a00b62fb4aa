// Signed transactions, in the format of outboxes: the JSON body of the request that submits them.
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";

import type * as api from "./api.js";
import { PosnetError, reason } from "./errors.js";
import { verify } from "./key.js";
import { until } from "./time.js";
import { type Body, bodyOf, idOf, messageOf } from "./transaction.js";

/** Signs for one account. A `Key` is a signer; so is a function that calls a key service. */
export interface Signer {
  readonly address: string;
  /** Returns the 64 bytes of the Ed25519 signature of `message`. */
  sign(message: Uint8Array): Uint8Array | PromiseLike<Uint8Array>;
}

/** A transaction whose signature was verified. */
export interface Signed {
  /** Exactly as the outbox has it. */
  text: string;
  id: string;
  body: Body;
  request: { tx: api.TxFields; signature: string };
}

/** Signs a transaction and verifies the signature, because an invalid one in the outbox would block the name. */
export async function sign(signer: Signer, genesisHash: string, tx: api.TxFields, deadline: number): Promise<Signed> {
  try {
    const signature = await until(deadline, signer.sign(messageOf(genesisHash, bodyOf(tx))));
    return decode(JSON.stringify({ tx, signature: bytesToHex(signature) }), genesisHash);
  } catch (cause) {
    throw new PosnetError("signer_failed", `the signer of ${tx.from} failed: ${reason(cause)}`, { cause });
  }
}

/** Decodes a stored transaction. It throws unless the sender has signed it for this chain. */
export function decode(text: string, genesisHash: string): Signed {
  const { tx, signature } = JSON.parse(text) as Signed["request"];
  const body = bodyOf(tx);
  if (!verify(body.from, messageOf(genesisHash, body), hexToBytes(signature))) {
    throw new Error("the signature is not valid for this account and chain");
  }
  return { text, id: idOf(body), body, request: { tx, signature } };
}
