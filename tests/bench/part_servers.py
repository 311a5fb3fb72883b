"""A storm of three unmodified etcd members on sim, against real time. Starting them counts only as real time."""
import json
import shutil
import subprocess
import time

from timing import DLAB, TINY

GOAL = 3
SEEDS = 1 if TINY else 10


def run(report, folder):
    if not shutil.which("etcd"):
        print("skipped: etcd is not installed (apt-get install etcd-server)")
        return
    began = time.monotonic()
    text = subprocess.check_output([DLAB, "test", "etcd-server", "-t", "storm", "--seeds", str(SEEDS), "-j", "1",
                                    "--json", "-"], cwd=folder)
    real = time.monotonic() - began
    virtual = sum(one["virtual_ns"] for one in json.loads(text)["tests"][0]["runs"]) / 1e9
    report.at_least("etcd storms against real time, on one core", virtual / real, GOAL,
                    f"{virtual:.0f} s in {real:.1f} s: {virtual / real:.1f} times")
