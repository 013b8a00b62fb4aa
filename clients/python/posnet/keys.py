"""Keys, and signers whose key is elsewhere."""

from __future__ import annotations

import os
from collections.abc import Callable
from dataclasses import dataclass
from typing import Union

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey

from . import arguments
from .addresses import format_address, parse_address
from .deadline import Deadline
from .errors import InvalidPayment, Refused
from .file_names import check_file_name
from .parts import weight_of
from .transactions import NO_SIGNATURE, Approval, Signed, Transaction

_MAX_KEY_BYTES = 16 << 10


@dataclass(frozen=True)
class Signer:
    """A key in a KMS, an HSM or another program.

    `sign` returns the 64-byte Ed25519 signature of a message. If the payment has a timeout, `sign` runs in a thread
    of its own, and is abandoned at the deadline.
    """

    address: str
    sign: Callable[[bytes], bytes]


class _LocalKey(Signer):
    """A key in memory. It can neither hang nor be another key, so it needs no thread and no verification."""


Key = Union[Ed25519PrivateKey, Signer]


def load_key(path: str | os.PathLike[str]) -> Ed25519PrivateKey:
    """Reads a key file, as `posnet keys generate` writes it. Raises OSError or ValueError."""
    is_descriptor = isinstance(path, int) and not isinstance(path, bool)
    if not is_descriptor and not arguments.path("the key's path", path):
        raise FileNotFoundError("the key's path is empty")
    if not is_descriptor:
        check_file_name(path)

    with open(path, "rb") as file:
        pem = file.read(_MAX_KEY_BYTES + 1)
    if len(pem) > _MAX_KEY_BYTES:
        raise ValueError(f"{path} is not a key file: it has more than {arguments.format_size(_MAX_KEY_BYTES)}")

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
    if not hasattr(key, "public_key"):
        raise InvalidPayment(f"key is of type {type(key).__name__}: give the result of load_key, or a Signer")
    return format_address(key.public_key().public_bytes(serialization.Encoding.Raw, serialization.PublicFormat.Raw))


def as_signer(key: Key) -> Signer:
    """Returns a key together with its address, which a payment needs often."""
    if isinstance(key, Signer):
        return key

    is_local = type(key).__module__.startswith("cryptography.")  # a program's own subclass may call an HSM
    return (_LocalKey if is_local else Signer)(address_of(key), key.sign)


def verifies(public_key: bytes, message: bytes, signature: bytes) -> bool:
    """Reports whether a signature is valid."""
    try:
        Ed25519PublicKey.from_public_bytes(public_key).verify(signature, message)
    except InvalidSignature:
        return False
    return True


def sign(key: Key, tx: Transaction, genesis_hash: str, deadline: Deadline) -> Signed:
    """Signs a transaction. Raises Refused if the signer fails or hangs, or if its signature is wrong."""
    if _needs_approval(key, tx):
        return Signed.approved(tx, (approve(key, tx.sender, tx, genesis_hash, deadline),))
    return Signed.of(tx, _signature(key, tx.message(genesis_hash), deadline))


def weight_for(key: Key, tx: Transaction) -> int:
    """Returns the weight of what `sign` makes of a transaction."""
    return weight_of(tx, 1 if _needs_approval(key, tx) else 0)


def approve(key: Key, account: str, tx: Transaction, genesis_hash: str, deadline: Deadline) -> Approval:
    """Returns the key's approval for an account. It raises what `sign` raises."""
    signature = _signature(key, tx.approval_message(genesis_hash, account), deadline)
    return Approval(account, address_of(key), signature.hex())


def approves(approval: Approval, tx: Transaction, genesis_hash: str) -> bool:
    """Reports whether an approval is valid. Raises one of `fields.MALFORMED`."""
    message = tx.approval_message(genesis_hash, approval.account)
    return verifies(parse_address(approval.key), message, bytes.fromhex(approval.signature))


def is_signed(signed: Signed, genesis_hash: str) -> bool:
    """Reports whether a stored transaction was signed for this chain. Raises one of `fields.MALFORMED`."""
    if signed.approvals:
        return signed.signature == NO_SIGNATURE and all(approves(a, signed.tx, genesis_hash) for a in signed.approvals)
    return verifies(parse_address(signed.tx.sender), signed.tx.message(genesis_hash), signed.signature)


def _needs_approval(key: Key, tx: Transaction) -> bool:
    """Unlike a deal, an approval's message is short enough for key services."""
    return address_of(key) != tx.sender or tx.kind == "deal"


def _signature(key: Key, message: bytes, deadline: Deadline) -> bytes:
    signer = as_signer(key)
    is_local = isinstance(signer, _LocalKey)
    limit = Deadline(None) if is_local else deadline
    try:
        signature = bytes(memoryview(limit.run(lambda: signer.sign(message))))
    except Exception as error:
        raise Refused(f"the signer failed: {error}", code="signer_failed") from error

    address = signer.address
    if not is_local and not verifies(parse_address(address), message, signature):
        raise Refused(f"the signer did not return a signature of {address}: check its key", code="signer_failed")
    return signature
