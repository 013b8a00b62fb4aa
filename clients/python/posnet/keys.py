"""Keys, and signers whose key is elsewhere."""

from __future__ import annotations

import os
from collections.abc import Callable
from dataclasses import dataclass
from typing import Union

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey

from .addresses import format_address, parse_address
from .deadline import Deadline
from .errors import Refused
from .transactions import Signed, Transaction

_MAX_KEY_BYTES = 16 << 10


@dataclass(frozen=True)
class Signer:
    """A key in a KMS, an HSM or another program.

    `sign` returns the 64-byte Ed25519 signature of a message. If the payment has a timeout, `sign` runs in a thread
    of its own, and is abandoned at the deadline.
    """

    address: str
    sign: Callable[[bytes], bytes]


Key = Union[Ed25519PrivateKey, Signer]


def load_key(path: str | os.PathLike[str]) -> Ed25519PrivateKey:
    """Reads a key file, as `posnet keys generate` writes it. Raises OSError or ValueError."""
    with open(path, "rb") as file:
        pem = file.read(_MAX_KEY_BYTES + 1)
    if len(pem) > _MAX_KEY_BYTES:
        raise ValueError(f"{path} is not a key file: it has more than {_MAX_KEY_BYTES} bytes")

    try:
        key = serialization.load_pem_private_key(pem, password=None)
    except TypeError as error:
        raise ValueError(f"{path} is encrypted: decrypt it, or use a Signer") from error
    if not isinstance(key, Ed25519PrivateKey):
        raise ValueError(f"{path} is not an Ed25519 key: make one with 'posnet keys generate'")
    return key


def address_of(key: Key) -> str:
    """Returns the address of a key or a signer."""
    if isinstance(key, Signer):
        return key.address
    return format_address(key.public_key().public_bytes(serialization.Encoding.Raw, serialization.PublicFormat.Raw))


def verifies(public_key: bytes, message: bytes, signature: bytes) -> bool:
    """Reports whether a signature is valid."""
    try:
        Ed25519PublicKey.from_public_bytes(public_key).verify(signature, message)
    except InvalidSignature:
        return False
    return True


def sign(key: Key, tx: Transaction, genesis_hash: str, deadline: Deadline) -> Signed:
    """Signs a transaction and verifies the signature. Raises Refused if the signer fails, hangs or is wrong."""
    message = tx.message(genesis_hash)
    try:
        signature = bytes(memoryview(deadline.run(lambda: key.sign(message))))
    except Exception as error:
        raise Refused(f"the signer failed: {error}", code="signer_failed") from error

    if not verifies(parse_address(tx.sender), message, signature):
        raise Refused(f"the signer did not return a signature of {tx.sender}: check its key", code="signer_failed")
    return Signed.of(tx, signature)
