"""Direct requests to one server, over connections that stay open between them."""

from __future__ import annotations

import collections
import contextlib
import functools
import http.client
import io
import select
import socket
import ssl
import urllib.parse
import urllib.request
import weakref
from collections.abc import Callable
from time import monotonic
from typing import Any, NamedTuple, TypeVar

from .deadline import Deadline
from .openers import DEFAULT_HEADERS

T = TypeVar("T")

_MAX_IDLE_CONNECTIONS = 64
_MAX_IDLE = 30.0  # seconds, less than those after which a firewall forgets a connection

# If the server closes a connection while a body is on its way, the body may have arrived. No usual server closes one
# that has been idle for less than this.
_MAX_IDLE_FOR_BODY = 1.0


class _Idle(NamedTuple):
    sock: socket.socket
    context: ssl.SSLContext | None  # which has verified the server
    since: float


class Connections:
    """The idle connections to one server. They are closed with this object. Thread-safe."""

    def __init__(self) -> None:
        self._idle: collections.deque[_Idle] = collections.deque()  # oldest first
        self._max_idle_connections = _MAX_IDLE_CONNECTIONS
        weakref.finalize(self, _close_oldest, self._idle, keep=0)

    def exchange(
        self,
        request: urllib.request.Request,
        context: ssl.SSLContext | None,
        limit: Deadline,
        read: Callable[[http.client.HTTPResponse], T],
    ) -> T:
        """Sends a request, and returns what `read` makes of the whole response. A body is never sent twice."""
        has_body = request.data is not None
        sock = self._take(context, _MAX_IDLE_FOR_BODY if has_body else _MAX_IDLE)
        if sock:
            try:
                return self._use(sock, request, context, limit, read)
            except (ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError):
                if has_body:
                    raise

        sock = _connect(request.host, context, limit)
        return self._use(sock, request, context, limit, read)

    def close(self) -> None:
        """Closes the idle connections."""
        _close_oldest(self._idle, keep=0)

    def stop_keeping(self) -> None:
        """Closes the idle connections, and from now on each other one when its request ends."""
        self._max_idle_connections = 0
        self.close()

    def _take(self, context: ssl.SSLContext | None, max_idle: float) -> socket.socket | None:
        with contextlib.suppress(IndexError):
            while True:
                idle = self._idle.pop()
                if idle.context is context and monotonic() - idle.since < max_idle and _is_open(idle.sock):
                    return idle.sock
                idle.sock.close()
        return None

    def _use(
        self,
        sock: socket.socket,
        request: urllib.request.Request,
        context: ssl.SSLContext | None,
        limit: Deadline,
        read: Callable[[http.client.HTTPResponse], T],
    ) -> T:
        stream: Any = _Stream(sock, limit)
        try:
            _write(stream, request)
            with http.client.HTTPResponse(stream, method=request.get_method()) as response:
                response.begin()
                result = read(response)
        except BaseException:
            sock.close()
            raise

        if response.will_close or response.status < 200:  # another response follows an informational one
            sock.close()
        else:
            self._idle.append(_Idle(sock, context, monotonic()))
            _close_oldest(self._idle, keep=self._max_idle_connections)
        return result


class _Stream(io.RawIOBase):
    """A socket for http.client. A plain timeout applies to each read, and would not end a response that trickles."""

    def __init__(self, sock: socket.socket, limit: Deadline) -> None:
        self._sock = sock
        self._limit = limit

    def makefile(self, _mode: str) -> io.BufferedIOBase:
        return io.BufferedReader(self)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        return _complete(self._sock, self._limit, lambda: self._sock.recv_into(buffer))

    def sendall(self, data: bytes) -> None:
        rest = memoryview(data)
        while rest:
            sent = _complete(self._sock, self._limit, functools.partial(self._sock.send, rest), writes=True)
            rest = rest[sent:]


def _write(stream: Any, request: urllib.request.Request) -> None:
    writer = http.client.HTTPConnection(request.host)
    writer.sock = stream
    headers = dict([("Host", request.host), *DEFAULT_HEADERS, *request.header_items()])
    writer.request(request.get_method(), request.selector, request.data, headers)


def _connect(host: str, context: ssl.SSLContext | None, limit: Deadline) -> socket.socket:
    address = urllib.parse.urlsplit("//" + host)
    name = address.hostname or ""
    port = address.port or (http.client.HTTPS_PORT if context else http.client.HTTP_PORT)
    sock = limit.run(lambda: _dial(name, port, limit))  # the lookup of a name has no timeout
    sock.setblocking(False)
    if not context:
        return sock

    # The handshake stays on the caller's thread. A thread that has used OpenSSL takes one of its locks as it ends, and
    # the child of a fork at that moment would wait for that lock forever.
    with sock:  # wrap_socket takes its descriptor
        secure = context.wrap_socket(sock, server_hostname=name, do_handshake_on_connect=False)
    try:
        _complete(secure, limit, secure.do_handshake)
    except BaseException:
        secure.close()
        raise
    return secure


def _dial(name: str, port: int, limit: Deadline) -> socket.socket:
    connection = http.client.HTTPConnection(name, port, timeout=limit.remaining() + 0.1)
    try:
        connection.connect()
        if limit.passed():
            raise TimeoutError("no answer in time")
    except BaseException:
        connection.close()
        raise
    return connection.sock


def _complete(sock: socket.socket, limit: Deadline, operation: Callable[[], T], writes: bool = False) -> T:
    """Repeats an operation of a non-blocking socket until it succeeds. Only `limit` waits, so it can end the wait."""
    while not limit.passed():
        try:
            return operation()
        except BlockingIOError:
            must_write = writes
        except (ssl.SSLWantReadError, ssl.SSLWantWriteError) as error:
            must_write = isinstance(error, ssl.SSLWantWriteError)
        limit.wait(functools.partial(_is_ready, sock, must_write))
    raise TimeoutError("no answer in time")


def _is_ready(sock: socket.socket, writes: bool, seconds: float) -> bool:
    if not hasattr(select, "poll"):  # as on Windows. Elsewhere, select refuses descriptors from 1,024 on
        return any(select.select([] if writes else [sock], [sock] if writes else [], [sock], seconds))

    poll = select.poll()
    poll.register(sock, select.POLLOUT if writes else select.POLLIN)
    return bool(poll.poll(1000 * seconds))


def _is_open(sock: socket.socket) -> bool:
    """Reports whether the server has neither closed an idle connection nor sent anything on it."""
    try:
        sock.recv(1)
    except OSError as error:
        return isinstance(error, (BlockingIOError, ssl.SSLWantReadError))
    return False


def _close_oldest(idle: collections.deque[_Idle], keep: int) -> None:
    with contextlib.suppress(IndexError):  # another thread has taken the last
        while len(idle) > keep:
            idle.popleft().sock.close()
