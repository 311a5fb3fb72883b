#!/usr/bin/env python3
"""The record of socket traffic on Docker, compared with what the nodes themselves received.

run.py calls it. netem.py checks the loss again, on a kernel that certainly has netem."""
import collections
import json
import os
import re
import statistics
import sys
from pathlib import Path

from harness import ROOT, dlab, run, run_functions
from trace_truth import untruths

sys.path += [str(ROOT / "tests/cli"), str(ROOT / "tests")]
from own_lab_fixtures import example  # noqa: E402
from serving import Client, SocketServers  # noqa: E402

PAGE = "real-servers.md"
DATAGRAMS = 200
# Sends its peer one packet, in which a second call follows a large one.
TWO_CALLS = r"""
import socket, sys
listener = socket.create_server(("", 8000))
while True:
    link = listener.accept()[0]
    if link.recv(3) == b"GET":
        peer = socket.create_connection((sys.argv[1], 8000))
        peer.sendall(b"PUT /a HTTP/1.1\r\nContent-Length: 20000\r\n\r\n" + bytes(20000) + b"PUT /b HTTP/1.1\r\n\r\n")
        link.sendall(b"HTTP/1.1 204 No Content\r\n\r\n")
"""
BARE_CLIENT = r"""
import json
from dlab_client import connect
def call(value=""):
    with connect(9000) as server:
        server.send(f"{value}\n")
        return {"value": json.loads(server.line())}
def ready():
    return bool(call())
def on_read(request):
    return call()
def on_write(request):
    call(request["value"])
"""


def play(*lines, env=None):
    """Returns the events of the packets between two nodes of tests/nodes/relay.py."""
    os.chmod(".", 0o755)  # the nodes may run as another user
    dlab("run", "--sockets", "-n", "2", "-f", "docker", "--store", "run.db", "--", "python3",
         ROOT / "tests/nodes/relay.py", typed="\n".join(lines) + "\n", env=env)
    assert not untruths("run.db")
    events = map(json.loads, dlab("replay run.db --json").splitlines())
    return [event for event in events if "label" in event]


def answers():
    return re.findall(r'received \d+ bytes: "(.*)\\n"', dlab("replay run.db --raw"))


def fates(packets):
    return collections.Counter(packet.get("why", packet["kind"]) for packet in packets)


def flow():
    return dlab("open run.db --view flow --keys G --size 120x60 --still -")


def loss_is_what_the_receiver_missed():
    has_netem = "delay: netem" in dlab("doctor", status=None).unwrapped
    delay = ["latency n1 > n2 2s"] if has_netem else []
    packets = play("loss n1 > n2 30%", *delay, f"n1 udp n2 {DATAGRAMS}", "go 6s", "n2 heard")
    heard = int(answers()[-1])
    print(f"  netem: {has_netem}; n2 heard {heard}; the trace has {dict(fates(packets))}")
    assert 0.5 * DATAGRAMS < heard < 0.9 * DATAGRAMS, heard
    assert fates(packets) == {"send": DATAGRAMS, "recv": heard, "lost": DATAGRAMS - heard}
    sent = {packet["msg"]: packet["t_ns"] for packet in packets if packet["kind"] == "send"}
    took = [packet["t_ns"] - sent[packet["msg"]] for packet in packets if packet["kind"] == "recv"]
    assert not has_netem or statistics.median(took) > 1e9, took


def nothing_crosses_a_cut():
    """The datagrams race with each change of the rules."""
    changes = [line for change in ["cut n1 | n2", "heal"] * 4 for line in ("send n1 udp n2 40", change, "go 200")]
    counts = fates(play(*changes, "go 4s", "n2 heard"))
    heard = int(answers()[-1])
    assert counts["recv"] == heard and counts["send"] == 8 * 40 == heard + counts["cut"] + counts["lost"], counts


def a_connection_waits_for_the_heal():
    play("cut n1 | n2", "send n1 tcp n2 0", "go 500", "heal", "go 3s", "n1 last")
    assert answers()[-1] == "whole"
    assert re.search(r"(?s)connect to port \d+  lost: cut.*heal.*[─-][▶>].* hash", flow()), flow()
    assert "close connection" not in flow()


def a_dead_node_refuses_and_a_silent_one_does_not():
    play("kill n2", "go 1s", "n1 tcp n2 9", "go 200")
    assert "refuse connection on port" in flow(), flow()
    packets = play("kill n2 silently", "n1 udp n2 3", "go 500")
    assert fates(packets) == {"send": 3, "receiver down": 3}, fates(packets)


def heavy_traffic_is_sampled_without_false_losses():
    counts = fates(play("n1 udp n2 20000", "go 4s"))
    assert set(counts) == {"send", "recv"} and 200 <= counts["send"] == counts["recv"] < 5000, counts
    assert "only a sample of it is recorded" in flow().splitlines()[-3] + flow().splitlines()[-2], flow()


def a_kernel_without_capture_is_reported():
    assert not play("n1 tcp n2 9", env={"DLAB_SHAPING": "nft"})
    assert answers() == ["whole"]
    assert "is not recorded" in dlab("open run.db --view network --still -")


def a_cut_stops_broadcast_and_multicast():
    os.chmod(".", 0o755)
    dlab(*"run --sockets -n 2 -f docker --store run.db -- python3".split(), ROOT / "tests/nodes/discovery/discover.py",
         typed="go 2s\ncut n1 | n2\ngo 2s\n")
    assert not untruths("run.db")
    events = [json.loads(line) for line in dlab("replay run.db --json").splitlines()]
    cut = next(i for i, event in enumerate(events) if event["kind"] == "fault")
    announcements = {f"{way} {node}" for way in ("all", "subnet", "group") for node in ("n1", "n2")}
    assert {event["label"] for event in events[:cut] if event["kind"] == "recv"} == announcements
    assert {event["label"] for event in events[cut:] if event.get("why") == "cut"} == announcements
    assert not [event for event in events[cut:] if event["kind"] == "recv"]


def serve_image(image):
    """The image's own command runs, and only its peers are within its reach."""
    with SocketServers(".", 3, "--image", image, "--listen", 8000) as cluster:
        n1, n3 = Client(cluster.ports["n1"]), Client(cluster.ports["n3"])
        for client in n1, n3:  # the server gives up on a slow peer
            client.request("POST", "/x", "7")
        cluster.type("isolate n3", "go 100")
        n1.request("POST", "/x", "8")
        assert n3.request("GET", "/x").body == "7"
        cluster.wait(r"(?s)c\d +> n1 +POST /x 7.*POST /replicate 7.*lost: cut")
        assert "nft -f" not in cluster.output, cluster.output
        network = cluster.wait(r"docker: network (\S+),")[1]
        [node] = json.loads(run("docker", "inspect", f"{network}-n1"))
        assert [mount["Type"] for mount in node["Mounts"]] == ["volume"], node["Mounts"]
        assert not re.search("ADMIN|RAW", str(node["HostConfig"]["CapAdd"]))
        assert "policy drop" in run("docker", "exec", f"{network}-n1-agent", "nft", "list table inet dlab_base")


def a_large_packet_is_read_to_its_end(image):
    with SocketServers(".", 2, "--image", image, "--listen", 8000, "--", "python3", "-c", TWO_CALLS,
                       "$(DLAB_HOST_n2)") as cluster:
        Client(cluster.ports["n1"]).request("GET", "/")
        cluster.wait(r"n1 +> n2 +PUT /a.*; PUT /b")


def a_wrong_port_is_named_even_on_a_busy_machine(image):
    shown = dlab(*"run --sockets --serve --port 0 -n 1 --listen 80 --image".split(), image, typed="", status=1)
    assert "listens on TCP port 8000" in shown.unwrapped and "UDP" not in shown, shown


def an_image_without_python_or_a_shell_is_tested():
    os.chmod(".", 0o755)
    folder = Path("labs/bare")
    folder.mkdir(parents=True)
    run("cc", "-static", "-o", folder / "server", ROOT / "tests/docker/file_register.c")
    (folder / "Dockerfile").write_text("FROM scratch\nWORKDIR /app\nCOPY server .\n")
    (folder / "client.py").write_text(BARE_CLIENT)
    (folder / "lab.txt").write_text("lab: 1\nname: bare\nserver: ./server\nclient: client.py\npart: one\n"
                                    "workload: register\ntest: short\npoints: 100\nnodes: 1\nrequests: 10\n")
    image = f"dlab-test-bare:{os.getpid()}"
    run("docker", "build", "-t", image, folder)
    try:
        dlab("test", "bare", "--fabric", "docker", "--image", image)
    finally:
        run("docker", "rmi", image)


def the_manuals_http_server():
    """A limit on messages does not count captured packets."""
    os.chmod(".", 0o755)
    folder = Path("labs/replica")
    folder.mkdir(parents=True)
    for name, start in {"replica.py": "import sys", "Dockerfile": "FROM ", "lab.txt": "lab: 1",
                        "client.py": "import json"}.items():
        (folder / name).write_text(example(PAGE, start))
    image = f"dlab-test-replica:{os.getpid()}"
    run("docker", "build", "-t", image, folder)
    try:
        serve_image(image)
        a_large_packet_is_read_to_its_end(image)
        if os.environ.get("DLAB_SOAK"):  # it waits for 30 s
            a_wrong_port_is_named_even_on_a_busy_machine(image)
        options = ["replica", "--fabric", "docker", "--image", image]
        shown = dlab("run", *options, typed="n1 write value=7\nisolate n3\nn1 write value=8\nn3 read\n")
        assert re.search(r"(?s)n1 +> n3 +POST /replicate.*n3 +> n1 +7 \(200 OK.*n1 +> n3 +connect to port 8000 +"
                         r"lost: cut.*read_ok value=7", shown), shown
        assert "linearizab" in dlab("test", *options, "--no-shrink", status=1)
        calm = example(PAGE, "lab: 1").partition("faults:")[0] + "clients: 1\nmessages: 1\n"
        (folder / "lab.txt").write_text(calm.replace("server: ", "server: touch state /var/lib/state && "))
        dlab("test", *options)
    finally:
        run("docker", "rmi", image)


if __name__ == "__main__":
    run_functions([(check,) for check in (
        loss_is_what_the_receiver_missed, nothing_crosses_a_cut, a_connection_waits_for_the_heal,
        a_dead_node_refuses_and_a_silent_one_does_not, heavy_traffic_is_sampled_without_false_losses,
        a_kernel_without_capture_is_reported, a_cut_stops_broadcast_and_multicast,
        an_image_without_python_or_a_shell_is_tested, the_manuals_http_server)])
