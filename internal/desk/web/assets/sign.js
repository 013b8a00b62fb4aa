// Gets a key, signs the messages that a form lists, and submits the form. It knows no rule of the chain, and stores nothing.
const decode = (base64) => Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));
const encode = (buffer) => btoa(String.fromCharCode(...new Uint8Array(buffer)));
const random = () => crypto.getRandomValues(new Uint8Array(32));
const importKey = (pkcs8, name, usage) => crypto.subtle.importKey("pkcs8", pkcs8, name, true, [usage]);

// What precedes a seed of Ed25519, and a scalar of X25519, in PKCS #8 (RFC 8410).
const prefixOf = (algorithm) => [0x30, 0x2e, 0x02, 0x01, 0x00, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, algorithm, 0x04, 0x22, 0x04, 0x20];
const seedPrefix = prefixOf(0x70);
const scalarPrefix = prefixOf(0x6e);
// Another salt, host name or userVerification gives another key: none of them may ever change.
const derivation = { prf: { eval: { first: new TextEncoder().encode("posnet/passkey/v1") } } };
const seedOf = (credential) => credential.getClientExtensionResults().prf?.results?.first;
const withPrefix = (prefix, buffer) => new Uint8Array([...prefix, ...new Uint8Array(buffer)]);

async function derive(allowCredentials) {
  const publicKey = { challenge: random(), userVerification: "required", allowCredentials, extensions: derivation };
  const seed = seedOf(await navigator.credentials.get({ publicKey }));
  if (!seed) throw new Error("This kind of passkey cannot approve payments. Delete it, and use another device, a security key or a key file.");
  return seed;
}

// askForFile opens the browser's dialog, and resolves when that is closed.
function askForFile(input) {
  return new Promise((resolve) => {
    input.onchange = resolve;
    input.oncancel = resolve;
    input.click();
  });
}

// A button names one of these in data-key. Each returns a private key in PKCS #8.
const keys = {
  passkey: async () => withPrefix(seedPrefix, await derive([])),

  async newPasskey(form) {
    const name = form.elements.name.value;
    const created = await navigator.credentials.create({ publicKey: {
      challenge: random(), rp: { name: "posnet" }, user: { id: random(), name, displayName: name }, extensions: derivation,
      pubKeyCredParams: [-7, -8, -257].map((alg) => ({ type: "public-key", alg })),
      authenticatorSelection: { residentKey: "required", userVerification: "required" },
    } });

    // Some browsers have returned wrong values. The address of such a one could never sign.
    const own = [{ type: "public-key", id: created.rawId }];
    const seeds = [await derive(own), await derive(own), seedOf(created)].filter(Boolean);
    if (new Set(seeds.map(encode)).size > 1) {
      throw new Error("This passkey does not give the same key each time, so it cannot approve. Delete it, and use another browser or device.");
    }
    return withPrefix(seedPrefix, seeds[0]);
  },

  async file(form) {
    const input = form.querySelector("[type=file]");
    if (input.files.length === 0) await askForFile(input);
    const text = await input.files[0]?.text();
    const [, base64] = text?.match(/BEGIN PRIVATE KEY-+([A-Za-z0-9+/=\s]+)/) ?? [];
    if (!base64) throw new Error("Choose the file of your private key, without a password.");
    return decode(base64);
  },
};

// publicKeyOf returns base64url. Firefox 140 signs with an imported key, but cannot export its public half.
async function publicKeyOf(key, pkcs8) {
  const exported = await crypto.subtle.exportKey("jwk", key).catch(() => null);
  if (exported?.x) return exported.x;

  const message = random();
  const signature = await crypto.subtle.sign("Ed25519", key, message);
  for (const candidate of await publicKeysThroughX25519(pkcs8.slice(seedPrefix.length, seedPrefix.length + 32))) {
    const publicKey = await crypto.subtle.importKey("raw", candidate, "Ed25519", false, ["verify"]);
    if (await crypto.subtle.verify("Ed25519", publicKey, signature, message)) {
      return encode(candidate).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
    }
  }
  throw new DOMException("no public key", "NotSupportedError");
}

// The browser multiplies the seed's scalar on Curve25519. The public result u belongs to the Ed25519 key with
// y = (u - 1) / (u + 1), by RFC 7748, section 4.1. It lacks the sign of x, so there are two candidates.
async function publicKeysThroughX25519(seed) {
  const scalar = (await crypto.subtle.digest("SHA-512", seed)).slice(0, 32);
  const secret = await importKey(withPrefix(scalarPrefix, scalar), "X25519", "deriveBits");
  const base = await crypto.subtle.importKey("raw", Uint8Array.of(9, ...new Uint8Array(31)), "X25519", true, []);
  const bytes = new Uint8Array(await crypto.subtle.deriveBits({ name: "X25519", public: base }, secret, 256));

  const p = 2n ** 255n - 19n;
  const power = (n, e) => (e === 0n ? 1n : (power((n * n) % p, e / 2n) * (e % 2n ? n : 1n)) % p);
  const u = bytes.reduceRight((sum, byte) => sum * 256n + BigInt(byte), 0n);
  const y = ((u + p - 1n) * power(u + 1n, p - 2n)) % p;
  return [y, y + 2n ** 255n].map((point) => bytes.map((_, i) => Number((point >> BigInt(8 * i)) & 255n)));
}

const explanations = {
  NotAllowedError: "No passkey was used, so nothing has happened. Try again on a device that has one, or use a key file.",
  SecurityError: "Passkeys do not work at an IP address. Open the desk by its host name.",
  NotSupportedError: "This browser is too old to sign. Update it, or use another one.",
  DataError: "This file is not a key of posnet.",
  InvalidCharacterError: "This key file is damaged or incomplete.",
};

// A browser also refuses passkeys after a warning about the certificate, which only its own message tells.
function explain(error) {
  const isAboutCertificate = error.name === "NotAllowedError" && /certificate|TLS/i.test(error.message);
  const detail = isAboutCertificate ? ` The browser says: ${error.message}` : "";
  return (explanations[error.name] ?? error.message) + detail;
}

async function signAndSubmit(form, getKey) {
  if (!isSecureContext) throw new Error("A browser signs only on pages whose address begins with https://.");
  const pkcs8 = await getKey(form);
  const key = await importKey(pkcs8, "Ed25519", "sign");
  const messages = form.dataset.sign.split(" ").filter(Boolean).map(decode);
  const signatures = await Promise.all(messages.map((message) => crypto.subtle.sign("Ed25519", key, message)));

  form.elements.key.value = await publicKeyOf(key, pkcs8);
  form.elements.signatures.value = signatures.map(encode).join(" ");
  form.submit();
}

for (const form of document.querySelectorAll("form[data-sign]")) {
  const problem = form.querySelector("[role=alert]");
  const enable = (enabled) => {
    for (const button of form.querySelectorAll("[data-key]")) button.disabled = !enabled;
  };
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    problem.textContent = "";
    enable(false); // the second click of a double click would sign again
    signAndSubmit(form, keys[event.submitter.dataset.key]).catch((error) => {
      enable(true);
      event.submitter.focus();
      problem.textContent = explain(error);
      form.querySelector("details.file")?.setAttribute("open", "");
    });
  });
  addEventListener("pageshow", (event) => event.persisted && enable(true)); // after Back
  enable(true);
}

// A download leaves the page as it is, which must not keep the error of an earlier attempt.
for (const form of document.querySelectorAll("form[data-download]")) {
  form.addEventListener("submit", () => document.querySelector("div.notice[role=alert]")?.remove());
}

// Only the browser knows the link, since a proxy may have changed it.
for (const link of document.querySelectorAll("[data-link]")) link.textContent = location.origin + location.pathname;
// Passkeys ignore the port, so all pages on localhost share them.
for (const warning of document.querySelectorAll("[data-localhost]")) warning.hidden = location.hostname !== "localhost";
