"""The example of README.md, on a real node. The tests of cmd/posnet run shop.py."""

import functools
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

    def test_a_real_node_pays_each_name_and_each_invoice_once(self) -> None:
        net = posnet.connect(self.url, timeout=PATIENCE)
        self.addCleanup(net.close)
        customer = posnet.load_key(self.faucet)
        rent = functools.partial(net.pay, customer, to=OTHER, asset="POS", amount=5, memo="rent")
        january = rent("january")
        self.assertEqual(rent("january"), january)

        parts = [posnet.Part(OTHER, 6, "POS", "Rent")]
        for call in (lambda: rent("february"), lambda: net.propose(posnet.address_of(customer), "february", parts)):
            with self.assertRaises(posnet.InvoicePaid) as caught:
                call()
            self.assertEqual((caught.exception.id, caught.exception.amount), (january.id, 5))

        rent("february", again=True)
        net.cancel(customer, "march")
        self.assertRaises(posnet.Cancelled, rent, "march", again=True)
        self.assertEqual(net.account(OTHER).balance, 10)
