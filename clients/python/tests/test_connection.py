"""The connection directory, files that change, and what counts as an outage."""

from __future__ import annotations

import datetime
import http.server
import ipaddress
import json
import logging
import os
import ssl
import threading
import unittest
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple
from unittest import mock

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

import posnet
import posnet.cli
from posnet.config import configure
from posnet.deadline import Deadline

from .fixtures import GENESIS, KEY, RECIPIENT, SENDER, directory
from .ticket_node import TicketNode

OTHER_CHAIN = "cd" * 32
ACCOUNT = {"address": SENDER, "balance": "5", "nonce": 2, "nextNonce": 3, "minFee": "1000", "height": 6}

Fault = Callable[[http.server.BaseHTTPRequestHandler], object]


def answer(status: int, body: object, *, from_node: bool = True) -> Fault:
    def send(handler: http.server.BaseHTTPRequestHandler) -> None:
        handler.send_response(status)
        if from_node:
            handler.send_header("X-Genesis-Hash", GENESIS)
            handler.send_header("X-Losses", "0")
        handler.end_headers()
        handler.wfile.write(json.dumps(body).encode())

    return send


def refusal(status: int, code: str, *, from_node: bool = True) -> Fault:
    return answer(status, {"error": {"code": code}}, from_node=from_node)


def page(status: int) -> Fault:
    return answer(status, "<html></html>", from_node=False)


class Certificate(NamedTuple):
    pem: str
    key: ec.EllipticCurvePrivateKey


def certificate(issuer: Certificate | None = None, *, is_authority: bool = False, ip: str = "127.0.0.1") -> Certificate:
    """Returns one without key identifiers. As with cert-manager, only an authority has a subject."""
    key = ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, os.urandom(4).hex())] if is_authority else [])
    issuer_name = x509.load_pem_x509_certificate(issuer.pem.encode()).subject if issuer else subject
    now = datetime.datetime.now(datetime.timezone.utc)
    day = datetime.timedelta(days=1)

    builder = x509.CertificateBuilder(issuer_name, subject, key.public_key(), 1, now - day, now + day)
    builder = builder.add_extension(x509.BasicConstraints(is_authority, None), critical=True)
    builder = builder.add_extension(x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address(ip))]), True)
    signed = builder.sign(issuer.key if issuer else key, hashes.SHA256())
    return Certificate(signed.public_bytes(serialization.Encoding.PEM).decode(), key)


class Server:
    """A node that answers reads. `faults` answer the next requests. As on a node, the status needs no token."""

    def __init__(self, test: unittest.TestCase, served: Certificate | None = None) -> None:
        self.token = ""
        self.faults: list[Fault] = []
        self.tokens: list[str] = []
        self._file = directory(test) / "certificate"
        self._context: ssl.SSLContext | None = None
        if served:
            self.serve(served)
        node = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def setup(self) -> None:
                if node._context:
                    self.request = node._context.wrap_socket(self.request, server_side=True)
                super().setup()

            def finish(self) -> None:
                super().finish()
                self.request.close()

            def do_GET(self) -> None:
                node.tokens.append(self.headers.get("Authorization", "").removeprefix("Bearer "))
                node._answer_to(self.path)(self)

            def log_message(self, *_: Any) -> None:
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        server.handle_error = lambda *_: None  # clients refuse its certificate
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        test.addCleanup(server.server_close)
        test.addCleanup(server.shutdown)
        self.url = f"{'https' if served else 'http'}://127.0.0.1:{server.server_port}"

    def serve(self, served: Certificate) -> None:
        form = (serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
        self._file.write_bytes(served.pem.encode() + served.key.private_bytes(*form))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self._file)
        self._context = context

    def _answer_to(self, path: str) -> Fault:
        if self.faults:
            return self.faults.pop(0)
        if "/status" in path:
            return answer(200, {"genesisHash": GENESIS, "height": 6})
        if self.token and self.tokens[-1] != self.token:
            return refusal(401, "unauthorized")
        return answer(200, ACCOUNT)


class Case(unittest.TestCase):
    """Files age only by `self.now`, pauses take no time, and the system has no authorities but those in a file."""

    def setUp(self) -> None:
        self.now = 0.0
        self.on_pause: Callable[[Deadline], object] = lambda _: None
        self.system = self.directory_with({"authorities": ""}) / "authorities"

        environment = {name: value for name, value in os.environ.items() if not name.startswith("POSNET_")}
        for patch in [
            mock.patch.dict(os.environ, environment, clear=True, SSL_CERT_FILE=str(self.system)),
            mock.patch("posnet.settings.monotonic", lambda: self.now),
            mock.patch.object(Deadline, "sleep", lambda deadline, _: self.on_pause(deadline)),
            mock.patch.object(logging.getLogger("posnet"), "disabled", True),
            mock.patch("urllib.request._opener", None),
        ]:
            patch.start()
            self.addCleanup(patch.stop)

    def directory_with(self, files: dict[str, str]) -> Path:
        path = directory(self)
        for name, text in files.items():
            (path / name).write_bytes(text.encode())
        return path

    def connect(self, files: dict[str, str], **options: Any) -> posnet.Network:
        self.directory = self.directory_with(files)
        return posnet.connect(connection_dir=self.directory, **{"timeout": 600, **options})


def settings(urls: Any = None, token: Any = None, genesis_hash: Any = None, path: Any = None) -> tuple[Any, ...]:
    config = configure(urls, token, genesis_hash, path)
    return [url.strip() for url in config.urls], config.token.current(), config.genesis_hash


class Sources(Case):
    def test_an_argument_wins_over_the_environment_and_that_over_its_directory(self) -> None:
        files = {"url": "\ufeffhttp://a, http://b\r\n", "token": "filed shop\r\n", "genesis-hash": GENESIS + "\n"}
        os.environ["POSNET_CONNECTION_DIR"] = str(self.directory_with({**files, "ca.crt": "\n"}))
        self.assertEqual(settings(), (["http://a", "http://b"], "filed", GENESIS))

        os.environ.update(POSNET_NODE="http://c", POSNET_API_TOKEN="other ann read-only\nvariable shop")
        self.assertEqual(settings(), (["http://c"], "variable", GENESIS))
        self.assertEqual(settings("http://d", "", OTHER_CHAIN), (["http://d"], "", OTHER_CHAIN))
        self.assertEqual(settings(path=""), (["http://c"], "variable", None))

    def test_a_directory_as_an_argument_wins_over_the_environment_and_replaces_its_directory(self) -> None:
        os.environ["POSNET_CONNECTION_DIR"] = str(self.directory_with({"genesis-hash": GENESIS}))
        os.environ.update(POSNET_NODE="http://c", POSNET_API_TOKEN="variable")

        full = self.directory_with({"url": "http://a", "token": "filed"})
        self.assertEqual(settings(path=full), (["http://a"], "filed", None))
        empty = self.directory_with({"url": "", "token": ""})
        self.assertEqual(settings(path=empty), (["http://c"], "variable", None))

    def test_a_setting_that_is_not_valid_is_an_error_that_names_its_source_and_shows_no_token(self) -> None:
        damaged = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----"
        url = "http://a"
        for files, expected in [
            ({"other": ""}, "connection_dir: .* has none of the files url, token, genesis-hash, ca.crt"),
            ({"token": "secret"}, "at least one node"),
            ({"url": url, "token": "secret\0"}, "token: the API token must be one line"),
            ({"url": url, "genesis-hash": "ab"}, "genesis-hash: it is not a genesis hash"),
            ({"url": url, "ca.crt": "text"}, "ca.crt: the file has no certificate"),
            ({"url": url, "ca.crt": damaged}, "ca.crt: the file has a damaged certificate"),
        ]:
            with self.assertRaisesRegex(ValueError, expected) as caught:
                settings(path=self.directory_with(files))
            self.assertNotIn("secret", str(caught.exception))

        os.environ["POSNET_API_TOKEN"] = "secret\x01"
        self.assertRaisesRegex(ValueError, "^POSNET_API_TOKEN: the API token .* characters$", settings, url)
        os.environ["POSNET_CONNECTION_DIR"] = str(directory(self) / "missing")
        self.assertRaisesRegex(ValueError, "POSNET_CONNECTION_DIR: .*No such file", posnet.connect)

    def test_posnet_pay_needs_only_a_directory(self) -> None:
        node = TicketNode(self)
        key = KEY.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
        path = self.directory_with({"url": node.url, "token": "filed", "key": key.decode()})
        os.environ["POSNET_CONNECTION_DIR"] = str(path)

        command = ["--database", path / "db", "pay", "order", "--key", path / "key", "--to", RECIPIENT, "--amount", "1"]
        with mock.patch("sys.argv", ["posnet-pay", *map(str, command)]), mock.patch("sys.stdout"):
            posnet.cli.main()
        self.assertEqual((len(node.sent), set(node.authorizations)), (1, {"Bearer filed"}))


class Tokens(Case):
    def test_a_file_is_read_again_after_five_seconds_and_its_last_token_outlasts_a_gap(self) -> None:
        file = self.directory_with({"token": "first"}) / "token"
        os.environ["POSNET_API_TOKEN_FILE"] = str(file)
        token = configure("http://a", None, None, None).token

        file.write_text("second")
        self.now = 4.9
        self.assertEqual(token.current(), "first")
        self.now = 5
        self.assertEqual(token.current(), "second")

        for text in ["", "not\0valid"]:
            file.write_text(text)
            self.assertEqual(token.reread(), "second")
        file.unlink()
        self.assertEqual(token.reread(), "second")

    def test_a_pipe_is_read_once(self) -> None:
        pipe = directory(self) / "pipe"
        os.mkfifo(pipe)
        threading.Thread(target=pipe.write_text, args=["piped"], daemon=True).start()
        os.environ["POSNET_API_TOKEN_FILE"] = str(pipe)

        token = configure("http://a", None, None, None).token
        self.assertEqual((token.reread(), token.may_change), ("piped", False))

    def test_a_401_is_repeated_at_once_with_a_new_token_and_is_an_outage_until_the_file_has_one(self) -> None:
        node = Server(self)
        net = self.connect({"url": node.url, "token": "first"})
        self.on_pause = lambda _: (self.directory / "token").write_text("third")

        node.token = "second"
        (self.directory / "token").write_text("second")
        net.account(SENDER)
        node.token = "third"
        net.account(SENDER)
        self.assertEqual(node.tokens, ["first", "first", "second", "second", "second", "third"])

    def test_a_401_is_final_for_a_token_that_has_never_worked_or_that_the_program_has_set(self) -> None:
        node = Server(self)
        node.token = "own"
        unproven = self.connect({"url": node.url, "token": "filed"})
        own = self.connect({"url": node.url, "token": "filed"}, token="own")
        own.account(SENDER)
        self.on_pause = lambda _: self.fail("it tries again")

        self.assertRaisesRegex(posnet.Refused, "unauthorized", unproven.account, SENDER)
        node.token = "filed"
        self.assertRaisesRegex(posnet.Refused, "unauthorized", own.account, SENDER)

    def test_a_revoked_token_is_reported_as_such_at_the_deadline(self) -> None:
        node = Server(self)
        net = self.connect({"url": node.url, "token": "filed"})
        net.account(SENDER)

        node.token = "other"
        self.on_pause = lambda deadline: deadline.__init__(0)
        self.assertRaisesRegex(posnet.Refused, "unauthorized", net.account, SENDER)


class Outages(Case):
    def test_the_pages_of_a_proxy_are_outages_once_the_connection_has_worked(self) -> None:
        node = Server(self)
        net = self.connect({"url": node.url}, token="own")
        net.account(SENDER)

        for fault in [*map(page, [200, 401, 403, 404, 502]), refusal(403, "Forbidden", from_node=False)]:
            node.faults = [fault] * 12
            self.assertEqual(net.account(SENDER).balance, 5)

    def test_a_node_that_lacks_a_route_does_not_speak_for_one_that_is_restarting(self) -> None:
        older, newer = Server(self), Server(self)
        net = self.connect({"url": f"{older.url},{newer.url}"})

        older.faults = [refusal(404, "not_found")] * 20
        newer.faults = [page(502)] * 10
        self.assertEqual(net.account(SENDER).balance, 5)

        newer.faults = [refusal(404, "not_found")]
        self.assertRaisesRegex(posnet.Refused, "not_found", net.account, SENDER)

    def test_a_directory_that_leads_to_no_trusted_node_of_its_chain_fails_before_the_deadline(self) -> None:
        served, misnamed = certificate(), certificate(ip="127.0.0.2")
        secure, other, proxy = Server(self, served), Server(self, misnamed), Server(self)
        proxy.faults = [page(404)] * 20

        for files, error, message in [
            ({"url": proxy.url}, posnet.Unreachable, "answered 404: is it a posnet node"),
            ({"url": secure.url, "ca.crt": misnamed.pem}, posnet.Unreachable, "certificate is not trusted"),
            ({"url": other.url, "ca.crt": misnamed.pem}, posnet.Unreachable, "not trusted.*mismatch"),
            ({"url": secure.url, "ca.crt": served.pem, "genesis-hash": OTHER_CHAIN}, posnet.Refused, "other_chain"),
        ]:
            self.assertRaisesRegex(error, message, self.connect, files)

    def test_a_silent_connection_and_a_stalled_body_end_at_the_deadline(self) -> None:
        ended = threading.Event()
        self.addCleanup(ended.set)

        def silent(_: object) -> None:
            ended.wait()

        def stalled(handler: http.server.BaseHTTPRequestHandler) -> None:
            answer(200, {})(handler)
            ended.wait()

        for fault in [silent, stalled]:
            node = Server(self)
            node.faults = [fault]
            self.assertRaises(posnet.Unreachable, self.connect, {"url": node.url}, timeout=0.2)


class Authorities(Case):
    def test_the_file_is_read_again_after_a_certificate_error_and_is_trusted_only_for_nodes(self) -> None:
        first, second = certificate(), certificate()
        node = Server(self, first)
        net = self.connect({"url": node.url, "ca.crt": first.pem.replace("\n", "\r\n")})
        self.assertRaisesRegex(OSError, "CERTIFICATE_VERIFY_FAILED", urllib.request.urlopen, node.url)

        (self.directory / "ca.crt").write_text(first.pem + second.pem)
        self.on_pause = lambda _: self.fail("a request has failed")
        for served in [second, first]:
            node.serve(served)
            self.assertEqual(net.account(SENDER).balance, 5)

    def test_an_intermediate_authority_and_those_of_the_system_are_trusted(self) -> None:
        public = certificate(is_authority=True)
        intermediate = certificate(certificate(is_authority=True), is_authority=True)
        self.system.write_text(public.pem)

        for issuer in [intermediate, public]:
            node = Server(self, certificate(issuer))
            self.assertEqual(self.connect({"url": node.url, "ca.crt": intermediate.pem}).genesis_hash, GENESIS)

    def test_the_authorities_are_loaded_once(self) -> None:
        served = certificate()
        node = Server(self, served)
        with mock.patch("ssl.create_default_context", wraps=ssl.create_default_context) as create:
            net = self.connect({"url": node.url, "ca.crt": served.pem})
            self.now += 60
            net.account(SENDER)
        create.assert_called_once()

    def test_an_opener_that_the_program_has_installed_is_used_without_the_file(self) -> None:
        served = certificate()
        context = ssl.create_default_context(cadata=served.pem)
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        urllib.request.install_opener(urllib.request.build_opener(urllib.request.HTTPSHandler(context=context)))
        self.assertEqual(posnet.connect(Server(self, served).url, timeout=600).genesis_hash, GENESIS)
