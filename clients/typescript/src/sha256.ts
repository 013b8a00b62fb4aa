// SHA-256, with node:crypto if the runtime has it. A new process would spend longer on compiling the one in JavaScript than on
// the hashes of its first hundred payments.
import { sha256 as portable } from "@noble/hashes/sha2.js";

import { builtin } from "./runtime.js";

type Hash = (data: Uint8Array) => Uint8Array;

let chosen: Hash | undefined;

export function sha256(data: Uint8Array): Uint8Array {
  chosen ??= nativeHash() ?? portable;
  return chosen(data);
}

/** It is undefined if the runtime lacks the module or the function. */
export function nativeHash(): Hash | undefined {
  try {
    const crypto = builtin("node:crypto");
    const hash: Hash = (data) => new Uint8Array(crypto.hash("sha256", data, "buffer"));

    hash(new Uint8Array()); // a runtime may have a function that only throws
    return hash;
  } catch {
    return undefined;
  }
}
