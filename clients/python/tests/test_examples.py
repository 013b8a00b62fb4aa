"""The example of README.md, on a real node. The tests of cmd/posnet run shop.py."""

import json
import os
import re
import shutil
import subprocess
import sys
import unittest

import posnet

from .fixtures import CLIENT, OTHER, directory, start_devnet

PATIENCE = 600  # seconds after which a test that hangs fails


class Examples(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = directory(self)
        self.url, self.faucet = start_devnet(self)

    def issue_euros(self) -> str:
        command = [os.environ["POSNET"], "tx", "issue", "EURB", "--decimals", "2", "--wait", "-o", "json"]
        flags = ["--key-file", self.faucet, "--node", self.url, "--outbox", self.directory / "outbox"]
        return json.loads(subprocess.check_output([*command, *flags]))["asset"]

    def test_the_example_of_the_readme_pays_once_if_it_runs_twice_at_once(self) -> None:
        readme = (CLIENT / "README.md").read_text(encoding="utf-8")
        example = re.findall(r"^```python\n(.*?)^```", readme, re.MULTILINE | re.DOTALL)[0]
        example = example.replace("EURB.812.3", self.issue_euros())
        command = [sys.executable, "-B", "-c", re.sub(r"http://127\.0\.0\.1:805\d", self.url, example)]
        shutil.copy(self.faucet, self.directory / "customer.pem")
        environment = {**os.environ, "PYTHONPATH": str(CLIENT)}

        runs = [
            subprocess.Popen(command, cwd=self.directory, env=environment, stdout=subprocess.PIPE, text=True)
            for _ in range(2)
        ]

        for output in [run.communicate(timeout=PATIENCE)[0] for run in runs]:
            self.assertRegex(output, r"\Apaid in block \d+\nreceived 12\.5 for order-5003\n\Z")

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
            net.pay(customer, "order", to=OTHER, asset="POS", amount=5, outbox=outbox)
