"""One C echo node on proc behind --serve, against a bare server on the same HTTP library. The gateway prints, records
and checks every request, as it does for a user."""
import shutil
import subprocess

from http_load import measure, running, served
from timing import ROOT, TINY, c_node

CONNECTIONS, GOAL, ROUNDS = 16, 0.25, 1 if TINY else 3
REQUEST = "/echo", '{"echo":"hello"}'


def one_round(folder, node):
    with running([folder / "bare_http"], stdout=subprocess.PIPE) as server:
        bare = measure(folder, int(server.stdout.readline()), *REQUEST, CONNECTIONS)
    with served(folder, "echo", "-n", "1", "--", *node) as (_, port):
        gateway = measure(folder, port, *REQUEST, CONNECTIONS)
    assert not gateway.failed, gateway
    return gateway.rate / bare.rate, gateway.rate, bare.rate


def run(report, folder):
    if not shutil.which("wrk"):
        report.line("the HTTP gateway", "not measured: wrk is not installed")
        return
    subprocess.run(["cc", "-O2", "-o", folder / "bare_http", ROOT / "tests/bench/bare_http.c", "-lmicrohttpd"],
                   check=True)
    node = c_node(ROOT, "echo", folder)
    ratio, gateway, bare = sorted(one_round(folder, node) for _ in range(ROUNDS))[ROUNDS // 2]
    report.at_least("echo over HTTP, against a bare server", round(ratio, 2), GOAL,
                    f"{gateway:,.0f} of {bare:,.0f} requests/s: {ratio:.2f}")
