"""The wrong nodes on which part_storms.py measures the storms: two halves, each in a fixed order."""
import hashlib
import re
import subprocess
from pathlib import Path
from typing import NamedTuple

from timing import ROOT

STUDIED, HELD_OUT = "studied", "held-out"
# The storms of 0.12.0 missed these, and their causes were analysed. So they cannot be held out.
ANALYSED = {
    "exactly-once/key_without_separator", "kafka/drops_empty_message", "pbft/runs_rejected_add",
    "pbft/trusts_certificates_of_first_view", "raft-kv/install_keeps_known_sessions", "raft-kv/keeps_many_sessions",
    "raft-kv/same_write_not_recorded", "replication/log_epoch_saved_first", "replication/reads_committed_prefix",
    "replication/trusts_last_heartbeat", "shard/drops_repeated_put", "shard/places_in_memory",
    "shard/saves_receipt_first", "shard/spare_belongs", "two-phase-commit/saves_twice",
    "vector/removes_before_renaming",
}


class Node(NamedTuple):
    lab: str
    path: Path
    test: str  # the one that its header names

    @property
    def name(self):
        return f"{self.lab}/{self.path.stem}"


def hash_of(name):
    return hashlib.sha256(name.encode()).digest()


def half_of(name):
    """The last byte decides, so the half is independent of the order."""
    return HELD_OUT if hash_of(name)[-1] % 2 and name not in ANALYSED else STUDIED


def is_storm(test):
    return test.endswith("storm")


def released_paths(release):
    """The files of tests/wrong that this commit has too. A newer node was written with today's storms in mind, and
    would also displace another from the sample."""
    listed = subprocess.check_output(["git", "ls-tree", "-r", "--name-only", release, "tests/wrong"],
                                     cwd=ROOT, text=True)
    return [ROOT / path for path in listed.splitlines() if path.endswith(".py") and (ROOT / path).exists()]


def candidates(paths, half):
    """The half's nodes whose header names a directed test, in hash order."""
    nodes = (Node(path.parent.name, path, header[1])
             for path in paths if (header := re.match(r"# test: ([\w-]+)", path.read_text())))
    return sorted((node for node in nodes if half_of(node.name) == half and not is_storm(node.test)),
                  key=lambda node: hash_of(node.name))
