import * as ed25519 from "@noble/ed25519";
import { sha512 } from "@noble/hashes/sha2.js";

import { formatAddress, parseAddress } from "./address.js";
import { asText } from "./arguments.js";
import { type NativeKey, nativeKey, pkcs8, verifiesNatively } from "./native-ed25519.js";

ed25519.hashes.sha512 = sha512; // browsers have none of their own on plain HTTP

/** The true address of each `Key`. JavaScript can change a property that is `readonly`. */
const addresses = new WeakMap<object, string>();

/** The private key of an account. Its secret shows in no log and in no JSON. */
export class Key {
  readonly address: string;
  readonly #seed: Uint8Array;
  readonly #native: NativeKey | undefined;

  private constructor(seed: Uint8Array) {
    this.#seed = seed;
    this.#native = nativeKey(seed);
    this.address = formatAddress(this.#native?.publicKey ?? ed25519.getPublicKey(seed));
    addresses.set(this, this.address);
  }

  /** The key of a seed of 32 secret bytes. */
  static fromSeed(seed: Uint8Array): Key {
    if (!(seed instanceof Uint8Array) || seed.length !== 32) throw new TypeError("a seed is a Uint8Array of 32 random bytes");
    return new Key(seed.slice());
  }

  /** The key in the text of a file that `posnet keys generate` wrote. */
  static fromPEM(text: string): Key {
    const blocks = [...asText("text", text).matchAll(/-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \1-----/g)];
    const [block] = blocks;
    if (!block || blocks.length > 1) throw new TypeError("this is not a key file with one key: make one with 'posnet keys generate'");
    if (block[1] !== "PRIVATE KEY") {
      throw new TypeError(`this file holds "${block[1]}", not "PRIVATE KEY": give the private key, without a passphrase`);
    }
    let der: Uint8Array;
    try {
      der = Uint8Array.fromBase64(block[2]!.replace(/\s/g, ""));
    } catch {
      throw new TypeError("the key file is damaged: copy it again");
    }
    if (der.length !== pkcs8.length + 32 || pkcs8.some((b, i) => der[i] !== b)) {
      throw new TypeError("this is not an Ed25519 key in PKCS#8: make one with 'posnet keys generate'");
    }
    return new Key(der.slice(pkcs8.length));
  }

  sign(message: Uint8Array): Uint8Array {
    if (this.#native && message instanceof Uint8Array) return this.#native.sign(message);
    return ed25519.sign(message, this.#seed);
  }
}

const originalSign = Key.prototype.sign;

/** Whether a signer is a `Key` with its own address and method, whose signatures therefore need no verification. */
export function isUnchangedKey(signer: { address: string; sign: unknown }): boolean {
  return signer.sign === originalSign && addresses.get(signer) === signer.address;
}

/** Whether the account with this address has signed the message. */
export function verify(address: string, message: Uint8Array, signature: Uint8Array): boolean {
  if (verifiesNatively(address, message, signature)) return true;

  try {
    return ed25519.verify(signature, message, parseAddress(address));
  } catch {
    return false; // signatures that cannot be read
  }
}
