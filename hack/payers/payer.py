"""Pays through the Python client that PYTHONPATH names: payer.py JOB. main.go describes the job and the result."""

from __future__ import annotations

import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import posnet


def pay(job: dict[str, Any]) -> dict[str, object]:
    net = posnet.connect([job["node"]])
    key = posnet.load_key(job["key"])

    cpu_before = time.process_time()
    start = time.monotonic()

    def caller(first: int) -> list[float]:
        """Pays one name after the other, and returns the milliseconds that each took."""
        millis: list[float] = []
        while not millis or time.monotonic() - start < job["seconds"]:
            number = first + len(millis) * job["callers"]
            name = f"{job['prefix']}{number}"
            to = job["payees"][number % len(job["payees"])]

            began = time.monotonic()
            net.pay(key, name, to=to, asset=job["asset"], amount=job["amount"], memo=name)
            millis.append(1000 * (time.monotonic() - began))
        return millis

    with ThreadPoolExecutor(job["callers"]) as threads:
        all_millis = [took for millis in threads.map(caller, range(job["callers"])) for took in millis]

    return {
        "paid": len(all_millis),
        "seconds": time.monotonic() - start,
        "cpuSeconds": time.process_time() - cpu_before,
        "millis": all_millis,
    }


if __name__ == "__main__":
    print(json.dumps(pay(json.loads(Path(sys.argv[1]).read_text()))))
