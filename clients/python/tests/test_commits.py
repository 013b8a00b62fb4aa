"""Concurrent writes to an SQLite outbox share a commit, and fail separately."""

from __future__ import annotations

import contextlib
import sqlite3
import threading
import unittest
from collections.abc import Callable
from typing import Any
from unittest import mock

import posnet

from .fixtures import directory
from .threads import PATIENCE, ending, start


class Gate:
    """A lock that admits no thread until all have arrived."""

    def __init__(self, count: int) -> None:
        self._arrived = threading.Barrier(count)
        self._lock = threading.Lock()

    def __enter__(self) -> None:
        self._arrived.wait(PATIENCE)
        self._lock.acquire()

    def __exit__(self, *_: object) -> None:
        self._lock.release()


class Faulty(sqlite3.Connection):
    """Raises `faults` after the statements that they name, once each."""

    faults: dict[str, BaseException]
    statements: list[str]

    def execute(self, sql: str, *parameters: Any) -> sqlite3.Cursor:
        cursor = super().execute(sql, *parameters)
        self.statements.append(sql.split()[0])
        if self.statements[-1] in self.faults:
            raise self.faults.pop(self.statements[-1])
        return cursor


class Commits(unittest.TestCase):
    def setUp(self) -> None:
        self.path = directory(self) / "posnet.db"
        posnet.open_database(self.path).close()
        self.db = sqlite3.connect(self.path, isolation_level=None, check_same_thread=False, factory=Faulty)
        self.addCleanup(self.db.close)
        self.db.faults = {}
        self.db.statements = []

    def put(self, name: str, signed: str = "new", old: str | None = None) -> Callable[[], None]:
        return lambda: posnet.SQLiteOutbox(self.db).put(name, signed, old)

    def together(self, *writes: Callable[[], None]) -> list[str]:
        """Returns the type of each write's exception, or NoneType."""
        with mock.patch.object(posnet.SQLiteOutbox, "_shared_lock", Gate(len(writes))):
            return [type(ending(write)).__name__ for write in [start(write) for write in writes]]

    def stored(self, path: Any = None) -> dict[str, str]:
        with contextlib.closing(sqlite3.connect(path or self.path)) as other:
            return dict(other.execute("SELECT name, signed FROM outbox"))

    def test_the_writes_that_wait_share_one_commit_and_each_compares_before_it_swaps(self) -> None:
        self.put("a", "old")()
        self.put("b", "old")()
        self.db.statements.clear()

        writes = [self.put("a", old="old"), self.put("b", old="other"), self.put("b"), self.put("c")]
        results = self.together(*writes)
        self.assertEqual((results, self.db.statements.count("COMMIT")), (["NoneType"] * 4, 1))
        self.assertEqual(self.stored(), {"a": "new", "b": "old", "c": "new"})

    def test_an_outbox_with_a_path_shares_commits_and_keeps_the_journal_of_earlier_releases(self) -> None:
        outbox = posnet.SQLiteOutbox(self.path)
        self.addCleanup(outbox.close)
        outbox.get("a")
        statements: list[str] = []
        outbox._opened.set_trace_callback(statements.append)

        with mock.patch.object(outbox, "_lock", Gate(3)):
            self.together(*[lambda name=name: outbox.put(name, "new", None) for name in "abc"])
        self.assertEqual((statements.count("COMMIT"), len(self.stored())), (1, 3))
        self.assertEqual(self.db.execute("PRAGMA journal_mode").fetchone(), ("delete",))

    def test_a_write_goes_only_to_its_own_database(self) -> None:
        path = directory(self) / "other.db"
        with contextlib.closing(posnet.open_database(path)) as other:
            self.together(self.put("a"), lambda: posnet.SQLiteOutbox(other).put("b", "new", None))
        self.assertEqual((self.stored(), self.stored(path)), ({"a": "new"}, {"b": "new"}))

    def test_a_write_that_fails_or_rolls_back_fails_no_other(self) -> None:
        trigger = "BEFORE INSERT ON outbox WHEN new.name = 'bad' BEGIN SELECT RAISE(ROLLBACK, 'no'); END"
        self.db.execute(f"CREATE TRIGGER refuse {trigger}")

        results = self.together(self.put("a"), self.put("bad"), self.put("caf\udce9"), self.put("b"))
        self.assertEqual([result == "NoneType" for result in results], [True, False, False, True])
        self.assertEqual(self.stored(), {"a": "new", "b": "new"})

    def test_a_failed_commit_fails_all_of_its_writes_although_their_rows_are_visible(self) -> None:
        self.db.faults["COMMIT"] = sqlite3.OperationalError("disk I/O error")
        self.assertEqual(self.together(self.put("a"), self.put("b")), ["OperationalError"] * 2)

    def test_another_thread_commits_if_the_first_is_interrupted(self) -> None:
        for statement in ("BEGIN", "INSERT"):
            self.db.faults[statement] = KeyboardInterrupt()
            names = [f"{statement}-{number}" for number in range(3)]
            results = self.together(*map(self.put, names))

            self.assertCountEqual(results, ["KeyboardInterrupt", "NoneType", "NoneType"])
            for name, result in zip(names, results):
                self.assertTrue(name in self.stored() or result == "KeyboardInterrupt", name)
