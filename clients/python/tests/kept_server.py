"""An HTTP/1.1 server that keeps its connections open."""

from __future__ import annotations

import http.server
import json
import socket
import ssl
import threading
import unittest
from collections.abc import Callable
from typing import Any

from .fixtures import GENESIS


class Exchange(http.server.BaseHTTPRequestHandler):
    """A request. If the test does not answer it, the connection is closed."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: KeptServer

    def setup(self) -> None:
        if self.server.context:
            self.request = self.server.context.wrap_socket(self.request, server_side=True)
        self.server.connections.append(self.request)
        super().setup()

    def finish(self) -> None:
        super().finish()
        self.request.close()

    def do_GET(self) -> None:
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.close_connection = True
        self.server.exchanges.append((self.command, self.path))
        self.server.respond(self)

    def do_PUT(self) -> None:
        self.do_GET()

    def do_POST(self) -> None:
        self.do_GET()

    def answer(self, status: int, document: Any, headers: dict[str, str] | None = None) -> None:
        """Answers as a node, or as a proxy if the document is bytes."""
        is_page = isinstance(document, bytes)
        body = document if is_page else json.dumps(document).encode()
        own = {} if is_page else {"X-Genesis-Hash": GENESIS, "X-Losses": "0"}

        self.close_connection = False
        self.send_response(status)
        for name, value in {**own, "Content-Length": str(len(body)), **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        pass


class KeptServer(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(
        self, test: unittest.TestCase, respond: Callable[[Exchange], object], context: ssl.SSLContext | None = None
    ) -> None:
        super().__init__(("127.0.0.1", 0), Exchange)
        self.respond = respond
        self.context = context
        self.connections: list[socket.socket] = []
        self.exchanges: list[tuple[str, str]] = []
        self.url = f"{'https' if context else 'http'}://127.0.0.1:{self.server_port}"

        threading.Thread(target=self.serve_forever, args=[0.01], daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def handle_error(self, *_: Any) -> None:
        pass  # clients abandon requests, and refuse certificates
