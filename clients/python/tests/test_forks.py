"""The child of a fork inherits neither a connection nor a lock."""

from __future__ import annotations

import os
import subprocess
import sys
import threading
import unittest
from unittest import mock

from posnet import background, forks
from posnet.deadline import Deadline

from .fixtures import CLIENT, GENESIS, SENDER
from .kept_server import KeptServer
from .test_kept_connections import Scene
from .threads import PATIENCE, start

# `losses` asks all nodes in the background. The hook runs after that of posnet, and prints what a child could inherit.
FORKING = """
import os, signal, sys, threading

def count_threads():
    tasks = os.listdir("/proc/self/task") if sys.platform == "linux" else threading.enumerate()
    print(len(tasks), flush=True)

os.register_at_fork(before=count_threads)
import posnet
posnet.nodes._FIRST_LIMIT = posnet.nodes._LAST_LIMIT = posnet.nodes._SPARE_WAIT = 600
posnet.liveness._OVERDUE = posnet.forks._PATIENCE = 600

# Every thread is one that the fork must wait for, and has reached its last step.
posnet.deadline.Deadline.run = lambda _, function: function()
net = posnet.connect(connection_dir=sys.argv[1], timeout=600)
net.losses()
for thread in threading.enumerate()[1:]:
    thread.join()
net.account(sys.argv[2])

child = os.fork()
if child == 0:
    signal.alarm(600)
    net.account(sys.argv[2])
    net.losses()
    os._exit(0)

assert os.waitpid(child, 0)[1] == 0
net.account(sys.argv[2])
"""


@unittest.skipUnless(hasattr(os, "fork"), "this system has no fork")
class Children(Scene):
    def fork_with(self, count: int) -> None:
        authority = self.secure()
        servers = [KeptServer(self, self.respond, self.server.context) for _ in range(count)]
        urls = ",".join(server.url for server in servers)
        directory = self.directory_with({"ca.crt": authority, "url": urls, "genesis-hash": GENESIS})

        # In this process, a thread of a server could hold a lock of OpenSSL at the moment of the fork.
        command = [sys.executable, "-B", "-c", FORKING, str(directory), SENDER]
        threads = subprocess.check_output(command, cwd=CLIENT)

        self.assertEqual(int(threads), 1)
        self.assertEqual([len(server.connections) for server in servers], [2] * count)

    def test_with_one_node_a_child_opens_its_own_connection_and_leaves_that_of_its_parent_open(self) -> None:
        self.fork_with(1)

    def test_with_two_nodes_it_does_so_too(self) -> None:
        self.fork_with(2)


class Gate(Scene):
    def can_fork(self) -> bool:
        """Tries the lock of a fork, from another thread."""
        gate = forks._gate.get()
        return start(lambda: gate.lock.acquire(blocking=False) and gate.release()).result(PATIENCE)

    def test_a_background_request_delays_a_fork_while_it_works(self) -> None:
        nodes = self.connect({"url": self.server.url})._nodes
        seen = []
        with mock.patch.object(nodes, "_ask", lambda *_: seen.append(self.can_fork())):
            nodes._answers(nodes.in_order()[0])
        self.assertEqual(seen, [False])

    def test_a_fork_does_not_wait_for_a_node(self) -> None:
        waits, answered = threading.Event(), threading.Event()

        def request() -> bool:
            with forks.delayed():
                Deadline(PATIENCE).wait(lambda seconds: waits.set() or answered.wait(seconds))
                return self.can_fork()

        asked = start(request)
        waits.wait(PATIENCE)
        self.assertTrue(forks._gate.get().lock.acquire(timeout=PATIENCE))
        forks._gate.get().release()
        answered.set()
        self.assertFalse(asked.result(PATIENCE))

    def test_a_fork_waits_until_the_system_has_removed_a_thread_that_python_has_ended(self) -> None:
        task = self.directory_with({}) / "task"
        task.mkdir()
        own = threading.current_thread()
        with mock.patch.object(forks, "_own_task", lambda: "" if threading.current_thread() is own else str(task)):
            background.start(lambda: None).join(PATIENCE)
            with mock.patch.object(forks, "time", monotonic=lambda: 0, sleep=lambda _: task.exists() and task.rmdir()):
                self.addCleanup(forks._gate.get().release)
                forks._before_fork()
        self.assertFalse(task.exists())
