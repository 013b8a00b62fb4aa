// The Ed25519 of node:crypto, which is many times faster than that in JavaScript. A runtime may lack the module or the
// algorithm, so nothing here is required to work. Browsers have only an asynchronous one, and none on plain HTTP.
import { parseAddress } from "./address.js";
import { Recent } from "./recent.js";
import { builtin, hasBuiltins } from "./runtime.js";

/** What PKCS#8 and SubjectPublicKeyInfo (RFC 8410) have before the 32 bytes of an Ed25519 key. */
export const pkcs8 = [0x30, 0x2e, 0x02, 0x01, 0x00, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x04, 0x22, 0x04, 0x20];
const spki = [0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00];

/** By address. Importing a key takes longer than verifying a signature. */
const publicKeys = new Recent<string, object>(256);

export interface NativeKey {
  publicKey: Uint8Array;
  sign(message: Uint8Array): Uint8Array;
}

/** The key of a seed, or undefined if the runtime cannot sign with it. */
export function nativeKey(seed: Uint8Array): NativeKey | undefined {
  if (!hasBuiltins()) return undefined;

  try {
    const crypto = builtin("node:crypto");
    const key = crypto.createPrivateKey({ key: Uint8Array.of(...pkcs8, ...seed), format: "der", type: "pkcs8" });
    const publicKey = crypto.createPublicKey(key).export({ format: "der", type: "spki" }).subarray(spki.length);
    const sign = (message: Uint8Array) => new Uint8Array(crypto.sign(null, message, key));

    sign(publicKey); // a runtime may import a key with which it cannot sign
    return { publicKey, sign };
  } catch {
    return undefined;
  }
}

/** Whether the runtime accepts a signature. False proves nothing: the chain follows ZIP 215, which accepts more. */
export function verifiesNatively(address: string, message: Uint8Array, signature: Uint8Array): boolean {
  if (!hasBuiltins()) return false;

  try {
    const key = publicKeys.get(address) ?? publicKeys.set(address, importPublicKey(address));
    return builtin("node:crypto").verify(null, message, key, signature);
  } catch {
    return false;
  }
}

function importPublicKey(address: string): object {
  const key = Uint8Array.of(...spki, ...parseAddress(address));
  return builtin("node:crypto").createPublicKey({ key, format: "der", type: "spki" });
}
