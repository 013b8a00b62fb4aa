"""Connections stay open, and everything that worked with one connection for each request still does."""

from __future__ import annotations

import os
import select
import socket
import ssl
import threading
import urllib.request
from collections.abc import Callable
from typing import Any
from unittest import mock

import posnet
from posnet.deadline import Deadline
from posnet.settings import Setting
from posnet.transport import Endpoint, NoAnswer
from posnet.trust import Trust

from .fixtures import GENESIS, SENDER
from .kept_server import Exchange, KeptServer
from .test_connection import ACCOUNT, Case, Server, certificate
from .threads import PATIENCE


class Scene(Case):
    def setUp(self) -> None:
        super().setUp()
        for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
            del os.environ[name]
        clock = mock.patch("posnet.connections.monotonic", lambda: self.now)
        clock.start()
        self.addCleanup(clock.stop)

        self.faults: list[Callable[[Exchange], object]] = []
        self.server = KeptServer(self, self.respond)
        self.node = self.endpoint()

    def respond(self, exchange: Exchange) -> None:
        if self.faults:
            self.faults.pop(0)(exchange)
        else:
            exchange.answer(200, {**ACCOUNT, "genesisHash": GENESIS})

    def endpoint(self) -> Endpoint:
        return Endpoint(self.server.url, Setting("secret"), Trust(Setting("")))

    def request(self, body: bytes | None = None, seconds: float = PATIENCE) -> int:
        return self.node.request("/status", body, Deadline(seconds)).status

    def secure(self) -> str:
        """Makes the server use TLS, and returns its certificate."""
        served = certificate()
        self.server = KeptServer(self, self.respond, Server(self, served)._context)
        return served.pem


class Keeping(Scene):
    def test_requests_use_one_connection_and_start_no_thread(self) -> None:
        self.request()
        with mock.patch.object(Deadline, "run", side_effect=AssertionError):
            self.assertEqual([self.request(), self.request(b"{}"), self.request()], [200] * 3)
        self.assertEqual(len(self.server.connections), 1)

    def test_a_body_that_is_larger_than_the_buffers_arrives_whole(self) -> None:
        body = os.urandom(8 << 20)
        for is_secure in [False, True]:
            authorities = self.secure() if is_secure else ""
            self.node = Endpoint(self.server.url, Setting(""), Trust(Setting(authorities)))
            self.faults = [lambda exchange: exchange.answer(200 if exchange.body == body else 400, {})]
            self.assertEqual(self.request(body), 200)

    def test_a_system_without_poll_waits_with_select(self) -> None:
        with mock.patch("posnet.connections.select", mock.Mock(["select"], select=select.select)):
            self.assertEqual([self.request(), self.request(bytes(8 << 20))], [200, 200])

    def test_a_connection_that_the_server_has_closed_gets_no_body(self) -> None:
        self.request()
        self.server.connections[0].shutdown(socket.SHUT_RDWR)
        select.select([self.node._connections.get()._idle[0].sock], [], [], PATIENCE)

        self.assertEqual((self.request(b"{}"), len(self.server.connections)), (200, 2))

    def test_a_body_avoids_a_connection_that_the_server_may_be_about_to_close(self) -> None:
        for self.now, body, connections in [(0, None, 1), (4.9, None, 1), (9.8, b"{}", 2), (60, None, 3)]:
            self.request(body)
            self.assertEqual(len(self.server.connections), connections)

    def test_a_read_that_loses_a_kept_connection_is_repeated_once(self) -> None:
        self.request()
        self.faults = [lambda _: None]
        self.assertEqual(self.request(), 200)

        self.faults = [lambda _: None] * 2
        self.assertRaises(NoAnswer, self.request)

    def test_a_body_that_loses_a_kept_connection_may_have_arrived_and_is_not_repeated(self) -> None:
        self.request()
        self.faults = [lambda _: None]
        with self.assertRaises(NoAnswer) as caught:
            self.request(b"{}")
        self.assertEqual((caught.exception.delivered, len(self.server.exchanges)), (True, 2))

    def test_a_body_has_not_arrived_if_the_time_was_over_before(self) -> None:
        self.request()
        with self.assertRaises(NoAnswer) as caught:
            self.request(b"{}", seconds=0)
        self.assertEqual((caught.exception.delivered, len(self.server.exchanges)), (False, 1))

    def test_headers_that_trickle_end_at_the_deadline_and_their_connection_is_not_used_again(self) -> None:
        ended = threading.Event()
        self.addCleanup(ended.set)

        def trickle(exchange: Exchange) -> None:
            exchange.wfile.write(b"HTTP/1.1 500 Late\r\nSlow: ")
            while not ended.wait(0.01):
                exchange.wfile.write(b".")

        self.request()
        self.faults = [trickle]
        self.assertRaises(NoAnswer, self.request, seconds=0.1)
        self.faults.clear()
        self.assertEqual(self.request(), 200)

    def test_a_load_balancer_gets_a_new_connection_after_a_bad_answer(self) -> None:
        net = self.connect({"url": self.server.url})
        self.faults = [lambda e: e.answer(503, b""), lambda e: e.answer(200, ACCOUNT, {"X-Node-Synced": "false"})]
        net.account(SENDER)
        net.account(SENDER)
        self.assertEqual(len(self.server.connections), 3)

    def test_the_connections_are_closed_with_their_network(self) -> None:
        net = self.connect({"url": self.server.url})
        sock = net._nodes.in_order()[0]._connections.get()._idle[0].sock
        del net
        self.assertEqual(sock.fileno(), -1)

    def test_with_closes_the_connections_and_a_later_call_keeps_none(self) -> None:
        with self.connect({"url": self.server.url}) as net:
            idle = net._nodes.in_order()[0]._connections.get()._idle
            sock = idle[0].sock
        self.assertEqual(sock.fileno(), -1)

        net.close()
        self.assertEqual((net.account(SENDER).balance, len(idle)), (5, 0))

    def test_a_request_that_is_in_flight_at_close_gets_its_answer_and_then_closes_its_connection(self) -> None:
        net = self.connect({"url": self.server.url})
        sock = net._nodes.in_order()[0]._connections.get()._idle[0].sock
        self.faults = [lambda exchange: (net.close(), exchange.answer(200, ACCOUNT))]
        self.assertEqual((net.account(SENDER).balance, sock.fileno()), (5, -1))

    def test_the_handshake_runs_on_the_thread_of_the_caller(self) -> None:
        wrap_socket = ssl.SSLContext.wrap_socket
        threads = []

        def record(context: ssl.SSLContext, *args: Any, **options: Any) -> ssl.SSLSocket:
            if not options.get("server_side"):
                threads.append(threading.current_thread())
            return wrap_socket(context, *args, **options)

        with mock.patch.object(ssl.SSLContext, "wrap_socket", record):
            self.connect({"ca.crt": self.secure(), "url": self.server.url})
        self.assertEqual(threads, [threading.current_thread()])

    def test_a_handshake_without_an_answer_ends_at_the_deadline(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as silent:
            node = Endpoint(f"https://127.0.0.1:{silent.getsockname()[1]}", Setting(""), Trust(Setting("")))
            with self.assertRaises(NoAnswer) as raised:
                node.request("/txs", b"{}", Deadline(0.2))
        self.assertFalse(raised.exception.delivered)

    def test_a_connection_ends_with_the_trust_in_its_authority(self) -> None:
        net = self.connect({"ca.crt": self.secure(), "url": self.server.url})
        net.account(SENDER)
        self.assertEqual(len(self.server.connections), 1)

        (self.directory / "ca.crt").write_text(certificate().pem)
        self.now = 5
        self.on_pause = lambda deadline: deadline.__init__(0)
        self.assertRaisesRegex(posnet.Unreachable, "not trusted", net.account, SENDER)


class Urllib(Scene):
    def test_a_proxy_of_the_environment_is_used_unless_the_node_is_exempt(self) -> None:
        proxy = KeptServer(self, lambda exchange: exchange.answer(203, {}))
        os.environ["http_proxy"] = proxy.url
        self.node = self.endpoint()
        self.assertEqual((self.request(), proxy.exchanges), (203, [("GET", self.server.url + "/api/v1/status")]))

        os.environ["no_proxy"] = "127.0.0.1"
        self.node = self.endpoint()
        self.assertEqual(self.request(), 200)

    def test_a_read_follows_a_redirect_without_the_token_and_a_body_does_not(self) -> None:
        target = KeptServer(
            self, lambda exchange: exchange.answer(401 if exchange.headers["Authorization"] else 203, {})
        )
        self.server.respond = lambda exchange: exchange.answer(307, b"", {"Location": target.url})
        self.assertEqual([self.request(), self.request(b"{}")], [203, 307])
        self.assertEqual([method for method, _ in self.server.exchanges].count("PUT"), 1)

    def test_an_earlier_plain_urlopen_is_not_an_installed_opener(self) -> None:
        urllib.request.urlopen(self.server.url).close()
        self.request()
        self.request()
        self.assertEqual(len(self.server.connections), 2)

    def test_after_a_plain_urlopen_the_authorities_are_loaded_at_most_once(self) -> None:
        plain = self.server.url
        self.system.write_text(self.secure())
        create = ssl.create_default_context

        def lenient() -> ssl.SSLContext:
            context = create()
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            return context

        with mock.patch("ssl._create_default_https_context", side_effect=lenient) as load:
            urllib.request.urlopen(plain).close()
            net = posnet.connect(self.server.url, timeout=PATIENCE)
            net.account(SENDER)
        self.assertEqual((load.call_count, len(self.server.connections)), (1, 1))

    def test_an_opener_with_its_own_handlers_headers_or_proxies_gets_every_request(self) -> None:
        class Observer(urllib.request.BaseHandler):
            def http_request(self, request: Any) -> Any:
                return request

        with_header = urllib.request.build_opener()
        with_header.addheaders.append(("Tenant", "acme"))
        for opener in [
            with_header,
            urllib.request.build_opener(Observer),
            urllib.request.build_opener(urllib.request.ProxyHandler({"http": self.server.url})),
        ]:
            urllib.request.install_opener(opener)
            with mock.patch.object(opener, "open", wraps=opener.open) as opened:
                self.assertEqual([self.request(), self.request(b"{}")], [200, 200])
            self.assertEqual(opened.call_count, 2)
