"""Scripts for `dlab run` with the traffic of a class: 20 requests a second, six in ten of them reads, and few
values."""
import random
from typing import NamedTuple

RATE, FAULT_S = 20, 8


class Cluster(NamedTuple):
    lab: str
    reads: list
    updates: list
    settings: str = ""
    keys: int = 5

    def options(self):
        return ["--fabric", "sim", "--nodes", "3", "--seed", "1", "--latency", "1",
                *(word for setting in self.settings.split() for word in ("--set", setting))]


READ_KEY, WRITE_KEY = "read key={key}", "write key={key} value={value}"
CLUSTERS = {
    "cap": Cluster("cap", ["cp_read", "ap_read"], ["cp_write value={value}", "ap_write value={value}"]),
    "chat": Cluster("chat", ["read"], ["say text=hi{value}"]),
    # A script cannot pass on a context, so with few keys the nodes would spend all their time on siblings.
    "quorum": Cluster("quorum", ["get key=k{key}"], ["put key=k{key} value={value}"], "n=3 r=2 w=2", keys=200),
    "raft-kv": Cluster("raft-kv", [READ_KEY], [WRITE_KEY, "cas key={key} from={other} to={value}"]),
    "crdt": Cluster("crdt", ["read"], ["add element={value}"], "crdt=g-set"),
    "or-set": Cluster("crdt", ["read"], ["add element={value}", "remove element={value}"], "crdt=or-set"),
    "counter": Cluster("crdt", ["read"], ["add delta={value}", "add delta=-{value}"], "crdt=pn-counter"),
    "register": Cluster("crdt", ["read"], ["write value={value}"], "crdt=lww-register"),
    "broadcast": Cluster("broadcast", ["read"], ["broadcast message={value}"]),
    "vector": Cluster("vector", ["read"], ["write value={value}"]),
    "causal": Cluster("causal", [READ_KEY], [WRITE_KEY]),
    "replication": Cluster("replication", [READ_KEY], [WRITE_KEY], "mode=async"),
}


def traffic(cluster, seconds, faults=(), values=17, seed=1, fault_s=FAULT_S):
    """The faults are pairs of a command and its repair. They are spread evenly, and outlast a client's timeout."""
    rng, lines, due = random.Random(seed), ["go 1500"], {}
    for i, (fault, repair) in enumerate(faults):
        start = RATE * (1 + seconds * i // len(faults))
        due[start], due[start + RATE * fault_s] = fault, repair
    for i in range(seconds * RATE):
        request = rng.choice(cluster.reads if rng.random() < 0.6 else cluster.updates)
        request = request.format(key=rng.randrange(cluster.keys), value=rng.randrange(values),
                                 other=rng.randrange(values))
        lines += [due.get(i, ""), f"send n{rng.randint(1, 3)} {request}", f"go {1000 // RATE}"]
    return "".join(f"{line}\n" for line in lines if line)
