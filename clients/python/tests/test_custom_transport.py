"""A program's own transport makes the requests, and the client keeps its rules."""

from __future__ import annotations

import contextlib
import contextvars
import http.client
import re
import threading
import urllib.parse
from typing import Any
from unittest import mock

import posnet
from posnet import HTTPRequest, HTTPResponse
from posnet.deadline import Deadline
from posnet.settings import Setting
from posnet.transport import Endpoint, NoAnswer
from posnet.trust import Trust

from . import test_sharing
from .fixtures import CLIENT, GENESIS, SENDER
from .test_names import REFUSAL
from .threads import PATIENCE


def plain(request: HTTPRequest) -> HTTPResponse:
    url = urllib.parse.urlsplit(request.url)
    with contextlib.closing(http.client.HTTPConnection(url.netloc, timeout=request.timeout)) as connection:
        connection.request(request.method, f"{url.path}?{url.query}", request.body, request.headers)
        response = connection.getresponse()
        return HTTPResponse(response.status, {k.lower(): v for k, v in response.getheaders()}, response.read())


class Transports(test_sharing.Scene):
    def use(self, transport: posnet.Transport, *others: str, **options: Any) -> None:
        self.net = posnet.connect([*others, self.node.url], timeout=PATIENCE, transport=transport, **options)

    def failure_of(self, transport: Any, seconds: float = PATIENCE) -> NoAnswer:
        node = Endpoint(self.node.url, Setting(""), Trust(Setting("")), transport)
        with self.assertRaises(NoAnswer) as caught:
            node.request("/transactions", b"{}", Deadline(seconds))
        return caught.exception

    def hang(self, _: HTTPRequest) -> Any:
        has_ended = threading.Event()
        self.addCleanup(has_ended.set)
        has_ended.wait(PATIENCE)

    def test_it_gets_every_request_with_the_token_and_the_context_of_the_caller(self) -> None:
        span = contextvars.ContextVar("span", default="")
        seen: list[tuple[HTTPRequest, str]] = []

        def traced(request: HTTPRequest) -> HTTPResponse:
            seen.append((request, span.get()))
            return plain(request)

        span.set("checkout")
        self.use(traced, token="secret")
        self.assertIsInstance(self.payment("a")(), posnet.Receipt)

        self.assertEqual([request.method for request, _ in seen], [method for method, _ in self.node.server.exchanges])
        self.assertEqual({(r.headers["Authorization"], name) for r, name in seen}, {("Bearer secret", "checkout")})
        self.assertNotIn("secret", repr(seen))

    def test_a_refusal_after_its_error_is_an_unknown_outcome(self) -> None:
        errors = [ConnectionRefusedError()]

        def failing(request: HTTPRequest) -> HTTPResponse:
            if request.body and errors:
                raise errors.pop()
            return plain(request)

        self.node.on_put = lambda _: REFUSAL
        self.use(failing)
        self.assertRaises(posnet.OutcomeUnknown, self.payment("a"))
        self.assertRaises(posnet.Refused, self.payment("b"))

    def test_a_wrong_result_is_named_and_proves_nothing(self) -> None:
        for result, text in [
            (None, "give a posnet.HTTPResponse"),
            (HTTPResponse("OK", {}, b""), "the status"),
            (HTTPResponse(200, {"X-Final-Height": 6}, b""), "X-Final-Height"),
            (HTTPResponse(200, {}, "{}"), "bytes"),
        ]:
            failure = self.failure_of(mock.Mock(return_value=result))
            self.assertIn(text, str(failure))
            self.assertTrue(failure.delivered)

    def test_it_is_not_called_once_the_time_is_over(self) -> None:
        self.assertFalse(self.failure_of(plain, seconds=0).delivered)
        self.assertEqual(self.node.server.exchanges, [])

    def test_one_that_hangs_is_abandoned_at_the_deadline(self) -> None:
        self.assertIn("no answer in time", str(self.failure_of(self.hang, seconds=0.01)))

    def test_a_silent_node_is_left(self) -> None:
        def routed(request: HTTPRequest) -> HTTPResponse:
            return self.hang(request) if "silent.test" in request.url else plain(request)

        with mock.patch("posnet.liveness._OVERDUE", 0), mock.patch("posnet.nodes.log") as log:
            self.use(routed, "http://silent.test", genesis_hash=GENESIS)
        self.assertIn("while another node answers", str(log.warning.call_args.args[1]))

    def test_what_cannot_be_called_is_refused(self) -> None:
        self.assertRaisesRegex(ValueError, "transport is of type str", self.use, "requests")

    def test_the_fake_node_of_the_readme_works(self) -> None:
        readme = (CLIENT / "README.md").read_text(encoding="utf-8")
        (example,) = re.findall(r"^```python\n(import json\n\ndef fake_node.*?)^```", readme, re.MULTILINE | re.DOTALL)
        exec(example, {"posnet": posnet, "shop": SENDER})
