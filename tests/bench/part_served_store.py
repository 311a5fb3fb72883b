"""Three C raft-kv nodes behind --serve, beside three etcd members behind their JSON gateway. The same client writes
1,000 keys to the leader, with no added latency, and both stores keep their data in the same folder."""
import contextlib
import shutil
import socket
import subprocess

from http_load import measure, post, running, served, wait_for
from timing import ROOT, c_node

MEMBERS, CONNECTIONS = 3, (1, 16)
WRITE = '{"key":"k%03d","value":"v%011d"}'  # both are valid base64, which etcd needs


def free_ports(count):
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def leads(port):
    with contextlib.suppress(ConnectionError):
        status = post(port, "/v3/maintenance/status")
        return "leader" in status and status["leader"] == status["header"]["member_id"]
    return False


@contextlib.contextmanager
def etcd_leader(folder):
    ports = free_ports(2 * MEMBERS)
    urls = [f"http://127.0.0.1:{port}" for port in ports]
    cluster = ",".join(f"m{i}={peer}" for i, peer in enumerate(urls[MEMBERS:]))
    with contextlib.ExitStack() as stack:
        for i in range(MEMBERS):
            client, peer = urls[i], urls[MEMBERS + i]
            member = stack.enter_context(running(
                ["etcd", f"--name=m{i}", f"--initial-cluster={cluster}", f"--listen-client-urls={client}",
                 f"--advertise-client-urls={client}", f"--listen-peer-urls={peer}",
                 f"--initial-advertise-peer-urls={peer}"], cwd=folder, stderr=subprocess.DEVNULL))
            stack.callback(member.kill)  # a leader would wait for a successor
        yield wait_for(lambda: next(filter(leads, ports[:MEMBERS]), None))


def report_writes(report, name, folder, port, path):
    for connections in CONNECTIONS:
        load = measure(folder, port, path, WRITE, connections)
        report.line(f"{name}, {connections} at a time",
                    f"{load.rate:,.0f} writes/s, median {load.median}, {load.failed} failed")


def run(report, folder):
    if not shutil.which("wrk") or not shutil.which("etcd"):
        report.line("raft-kv beside etcd", "not measured: it needs wrk and etcd")
        return
    node = c_node(ROOT, "raft-kv", folder)
    with served(folder, "raft-kv", "-n", str(MEMBERS), "--latency", "0", "--data", "data", "--", *node) as (_, port):
        post(port, "/read", key="x")  # waits for the election
        report_writes(report, "raft-kv over HTTP", folder, port, "/write")
    with etcd_leader(folder) as port:
        report_writes(report, "etcd over HTTP", folder, port, "/v3/kv/put")
