// Package keys holds everything posnet does with secret and public keys: Ed25519 signatures, one at a time and in
// batches, the verifiable random function behind the lottery, and key files.
//
// # Four uses, one kind
//
// An account key signs transactions, a consensus key signs votes and headers, a VRF key proves lottery randomness, a
// node key is a peer's identity. All four are Ed25519 and none may serve two uses: a signature made for one meaning must
// never be valid for another. This package does not know the uses: its callers put a domain string and the genesis hash in
// front of the bytes they sign.
//
// # One signature rule
//
// Ed25519 as written in RFC 8032 leaves room for disagreement: implementations differ on encodings that are not
// canonical, on points of small order and on the cofactor. Two nodes that disagree on one signature fork the chain. So
// [Verify] and [Batch] use one rule, ZIP-215: any encoding of a point is accepted, s must be below the group order, and
// the equation is checked with the cofactor, which is the only form for which a batch and a single check always agree.
// The price of the rule is that with the identity point as public key one signature is valid for every message;
// [CheckPublicKey] refuses such keys, and everything that lets a key enter the chain calls it.
//
// # Many signatures
//
// A block has thousands of signatures. A random linear combination of their equations verifies all of them at a third of the
// price of one check after the other: [Batch], and [Verifier] for concurrent callers. If it does not hold, one of
// them is wrong, and each is checked alone. [SignatureCache] remembers signatures, VRF proofs and the decoded points of public keys
// that are valid, so that none is checked twice and no key is decoded twice.
//
// The points and scalars are those of curve25519-voi; the equation of a batch is our own. The library's batch verifier cannot be
// given a decoded key, but as a table of 1.5 KiB, and costs 12.7 % of the transactions that a network executes at its peak.
//
// # The lottery's randomness
//
// [VRFProve], [VRFVerify] and [VRFHash] are ECVRF-EDWARDS25519-SHA512-ELL2 of RFC 9381 (suite 0x04). The output of a
// proof is unique for a key and an input even when the key's owner cheats, which is what a lottery needs; it is
// unpredictable as long as the secret key is not known.
//
// # Key files
//
// A key file is what `openssl genpkey -algorithm ed25519` writes: PKCS#8 in PEM, RFC 8410. [ParsePrivatePEM] accepts nothing
// else; its errors name what the file holds and the command that converts it. [ParsePublic] reads a public key in the forms that key
// services give.
//
// A [PrivateKey] never prints: not through fmt with any verb, not inside another struct, not through slog or JSON.
package keys
