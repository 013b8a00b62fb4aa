// Gets a key, signs the messages that a form lists, and submits the form. It knows no rule of the chain, and stores nothing.
const decode = (base64) => Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));
const encode = (buffer) => btoa(String.fromCharCode(...new Uint8Array(buffer)));
const random = () => crypto.getRandomValues(new Uint8Array(32));
const importKey = (pkcs8) => crypto.subtle.importKey("pkcs8", pkcs8, "Ed25519", true, ["sign"]);

// What precedes an Ed25519 seed in PKCS #8 (RFC 8410).
const seedPrefix = [0x30, 0x2e, 0x02, 0x01, 0x00, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x04, 0x22, 0x04, 0x20];
// Another salt, host name or userVerification gives another key: none of them may ever change.
const derivation = { prf: { eval: { first: new TextEncoder().encode("posnet/passkey/v1") } } };

async function derive(allowCredentials) {
  const publicKey = { challenge: random(), userVerification: "required", allowCredentials, extensions: derivation };
  const seed = (await navigator.credentials.get({ publicKey })).getClientExtensionResults().prf?.results?.first;
  if (!seed) throw new Error("This kind of passkey cannot approve payments. Use another device, a security key or a key file.");
  return importKey(new Uint8Array([...seedPrefix, ...new Uint8Array(seed)]));
}

// A button names one of these in data-key.
const keys = {
  passkey: () => derive([]),

  async newPasskey(form) {
    const name = form.elements.name.value;
    const { rawId } = await navigator.credentials.create({ publicKey: {
      challenge: random(), rp: { name: "posnet" }, user: { id: random(), name, displayName: name }, extensions: derivation,
      pubKeyCredParams: [-7, -8, -257].map((alg) => ({ type: "public-key", alg })),
      authenticatorSelection: { residentKey: "required", userVerification: "required" },
    } });
    return derive([{ type: "public-key", id: rawId }]);
  },

  async file(form) {
    const text = await form.querySelector("[type=file]").files[0]?.text();
    const [, base64] = text?.match(/BEGIN PRIVATE KEY-+([A-Za-z0-9+/=\s]+)/) ?? [];
    if (!base64) throw new Error("Choose the file of your private key, without a password.");
    return importKey(decode(base64));
  },
};

const explanations = {
  NotAllowedError: "No passkey was used, so nothing has happened. Try again, on the device that has your passkey.",
  SecurityError: "Passkeys do not work at an IP address. Open the desk by its host name.",
  NotSupportedError: "This browser is too old to sign. Update it, or use another one.",
  DataError: "This file is not a key of posnet.",
};

async function signAndSubmit(form, getKey) {
  if (!isSecureContext) throw new Error("A browser signs only on pages whose address begins with https://.");
  const key = await getKey(form);
  const messages = form.dataset.sign.split(" ").filter(Boolean).map(decode);
  const signatures = await Promise.all(messages.map((message) => crypto.subtle.sign("Ed25519", key, message)));

  form.elements.key.value = (await crypto.subtle.exportKey("jwk", key)).x; // the public key
  form.elements.signatures.value = signatures.map(encode).join(" ");
  form.submit();
}

for (const form of document.querySelectorAll("form[data-sign]")) {
  const problem = form.querySelector("[role=alert]");
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    problem.textContent = "";
    signAndSubmit(form, keys[event.submitter.dataset.key]).catch((error) => {
      problem.textContent = explanations[error.name] ?? error.message;
    });
  });
  for (const button of form.querySelectorAll("[data-key]")) button.disabled = false;
}

// Only the browser knows the link, since a proxy may have changed it.
for (const link of document.querySelectorAll("[data-link]")) link.textContent = location.origin + location.pathname;
