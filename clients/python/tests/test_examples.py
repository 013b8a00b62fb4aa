"""The example of README.md and the shop, on a real node."""

import os
import re
import shutil
import subprocess
import sys
import threading
import unittest

import posnet

from .fixtures import CLIENT, OTHER, directory, start_devnet

PATIENCE = 600  # seconds after which a test that hangs fails


class Examples(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = directory(self)
        self.url, self.faucet = start_devnet(self)

    def test_the_example_of_the_readme_pays_once_if_it_runs_twice_at_once(self) -> None:
        readme = (CLIENT / "README.md").read_text(encoding="utf-8")
        example = re.findall(r"^```python\n(.*?)^```", readme, re.MULTILINE | re.DOTALL)[0]
        command = [sys.executable, "-B", "-c", re.sub(r"http://127\.0\.0\.1:805\d", self.url, example)]
        shutil.copy(self.faucet, self.directory / "customer.pem")
        environment = {**os.environ, "PYTHONPATH": str(CLIENT)}

        runs = [
            subprocess.Popen(command, cwd=self.directory, env=environment, stdout=subprocess.PIPE, text=True)
            for _ in range(2)
        ]

        for output in [run.communicate(timeout=PATIENCE)[0] for run in runs]:
            self.assertRegex(output, r"\Apaid in block \d+\norder-4711: 1\.5 POS\n\Z")

    def test_a_transaction_whose_write_failed_is_not_sent(self) -> None:
        class Unflushed(posnet.SQLiteOutbox):
            def put(self, name: str, signed: str, old: "str | None") -> None:
                super().put(name, signed, old)
                raise OSError("no space left on device")

        net = posnet.connect(self.url, timeout=PATIENCE)
        customer = posnet.load_key(self.faucet)
        outbox = Unflushed(":memory:")
        self.addCleanup(outbox.close)
        with self.assertRaisesRegex(posnet.OutcomeUnknown, "no space"):
            net.pay(customer, "order", to=OTHER, amount=5, outbox=outbox)

    def test_the_shop_survives_a_tiny_payment_and_hostile_memos(self) -> None:
        key_file = self.directory / "shop.pem"
        subprocess.run([os.environ["POSNET"], "keys", "generate", "--out", key_file], check=True, capture_output=True)
        address = posnet.address_of(posnet.load_key(key_file))
        command = [sys.executable, "-B", CLIENT / "shop.py", "--nodes", self.url, "--supplier", OTHER]
        shop = subprocess.Popen(command, cwd=self.directory, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.addCleanup(shop.communicate)
        self.addCleanup(shop.kill)
        watchdog = threading.Timer(PATIENCE, shop.kill)
        watchdog.start()
        self.addCleanup(watchdog.cancel)
        self.assertTrue(any(line.startswith("following ") for line in shop.stderr), "the shop did not open")

        net = posnet.connect(self.url, timeout=PATIENCE)
        customer = posnet.load_key(self.faucet)
        outbox = posnet.SQLiteOutbox(":memory:")
        self.addCleanup(outbox.close)
        supplier = net.follow(OTHER)
        next(supplier)
        for amount, memo, printed in [
            (500, b"tiny", "tiny"),
            (20_000, b"a\norder b\x1b[2J\0", r"a\u000aorder b\u001b[2J\u0000"),
            (30_000, b"\xff", r"\xff"),
        ]:
            net.pay(customer, printed, to=address, amount=amount, memo=memo, outbox=outbox)
            line = f"order {printed}: {amount} base units from {posnet.address_of(customer)}\n"
            self.assertEqual(shop.stdout.readline(), line)

        shares = []
        while len(shares) < 2 and shop.poll() is None:
            entry = next(supplier).entry
            if entry:
                shares.append(entry.tx.amount)
        self.assertEqual(shares, [2000, 3000])
