#!/usr/bin/env python3
"""The course container's terminals, published ports and added packages. usage: terminals.py [PART OF A NAME]"""
import concurrent.futures
import contextlib
import os
import re
import signal

from course import Terminal, launcher, run, run_all, solve
from engine import call, choose, docker, need
from lab import IMAGE, PROMPT, run_with_image
from serving import Client, Server, eventually


class ContainerServer(Server):
    """A cluster that is served in the container of FOLDER/lab. `port` is the one on the host."""
    RUN = "run", "--serve"

    def __init__(self, folder, *words, workspace="lab"):
        super().__init__(folder, *words, prefix=launcher(folder, workspace, "--"))

    def wait_until_serving(self):
        super().wait_until_serving()
        self.port = int(self.wait(r"outside this container, use http://localhost:(\d+)")[1])


@contextlib.contextmanager
def shell(folder, *options):
    with Terminal(launcher(folder, *options, "lab"), folder, os.environ) as terminal:
        terminal.expect(PROMPT)
        terminal.type("echo $DLAB_CONTAINER_NAME\n")
        name, terminal.hub = terminal.expect(r"((dlab-\d+)-\d+)\n").groups()
        try:
            yield terminal
        finally:
            docker("rm", "-f", name)


def wait_for_removal(hub):
    eventually(lambda: not docker("ps", "-aq", "--filter", f"name={hub}").stdout, "no container to be left")


def from_another_container(hub, port, path):
    address = docker("inspect", "--format", "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", hub).stdout
    return docker("run", "--rm", "--entrypoint", "curl", IMAGE, "-sS", "--noproxy", "*", "-H", "Host: localhost",
                  f"{address.strip()}:{port}{path}", "-d", "echo=1").stdout


def the_second_terminal_outlasts_the_first(folder):
    with shell(folder) as first, shell(folder, "--sandbox") as second:
        solve(folder / "lab", "python")
        second.type("touch ~/a /tmp/b && dlab run echo --serve\n")
        second.expect("Serving on")
        first.type("ls ~/a /tmp/b && pgrep -x dlab && curl -f localhost:8400/echo -d echo=1 && exit 7; exit\n")
        need(first.wait() == 7, first.text)
        need("echo_ok" in run(folder, "lab", said="curl localhost:8400/echo -d echo=1\n"))
        os.kill(second.pid, signal.SIGHUP)  # its window is closed
        wait_for_removal(second.hub)


def terminals_that_start_together_share_a_network(folder):
    run(folder, "lab")
    script = "readlink /proc/self/ns/net >>seen; until [ $(wc -l <seen) = 3 ]; do sleep 0.2; done\n"
    command = launcher(folder, "lab")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        results = list(pool.map(lambda _: call(*command, said=script, cwd=folder, limit=300), range(3)))
    need(not any(done.returncode for done in results), results)
    need(len(set((folder / "lab/seen").read_text().split())) == 1)


def two_folders_have_their_own_ports(folder):
    with ContainerServer(folder, "echo") as first, ContainerServer(folder, "unique-ids", workspace="a b") as second:
        need(first.post("/echo", echo=1).status == second.post("/generate").status == 200)
        for server, status in (second, 200), (first, 403):
            headers = {"Host": f"localhost:{second.port}", "Origin": f"http://localhost:{server.port}"}
            need(second.request("POST", "/generate", "{}", headers).status == status, headers)


def only_a_shared_run_is_reachable_from_elsewhere(folder):
    with shell(folder) as terminal:
        need(set(re.findall(r"-> (.*):", docker("port", terminal.hub).stdout)) == {"127.0.0.1"})
        need("without --share" in run(folder, "--share", "lab", status=2))
    wait_for_removal(terminal.hub)
    solve(folder / "lab", "python")
    with shell(folder, "--share") as terminal:
        need("0.0.0.0:8400" in docker("port", terminal.hub, "8400").stdout)
        need("needs port 8400" in run(folder, "--share", "other", status=3))
        with ContainerServer(folder, "echo") as server:
            need(server.post("/echo", echo=1).status == 200)
            for port in 8400, 18400:
                need(from_another_container(terminal.hub, port, "/echo").startswith("curl: "), port)
        terminal.type("dlab run echo --share\n")
        token = terminal.expect(r"localhost:8400/(\w+)/")[1]
        terminal.expect("--public-url")
        need("echo_ok" in from_another_container(terminal.hub, 8400, f"/{token}/echo"))
        need(Client(8400).post(f"/{token}/echo", echo=1).status == 200)
        need(Client(8400).post("/echo", echo=1).status == 403)


def an_image_with_its_own_user_joins_the_hub(folder):
    image = docker("build", "-q", "-", said=f"FROM {IMAGE}\nUSER learner\n").stdout.split()[-1]
    try:
        run(folder, "--image", image, "lab", said='grep started "/run/dlab/terminals/$DLAB_CONTAINER_NAME"\n')
    finally:
        docker("rmi", image)


def the_advice_works(folder):
    advice = run(folder, "lab", "--", "doctor")
    need(re.search(r"reset .*--sandbox", advice) and "--docker" in advice and "apt-get" not in advice, advice)
    with shell(folder, "--sandbox", "--docker") as terminal:
        terminal.type("dlab doctor; exit\n")
        need(terminal.wait() == 0 and not re.search(r"-- +(reset|sandbox|docker)", terminal.text), terminal.text)
        wait_for_removal(terminal.hub)
    test = "lab", "--", "test", "nats-jetstream"
    packages = re.search(r'--install\s+"(.*?)"', run(folder, *test, status=3))[1]
    image = re.search(r"dlab:extended-\d+", run(folder, "--install", packages, "lab"))[0]
    try:
        run(folder, "lab", said="nats-server --version\n")
    finally:
        docker("rmi", image)


CHECKS = (the_second_terminal_outlasts_the_first, terminals_that_start_together_share_a_network,
          two_folders_have_their_own_ports, only_a_shared_run_is_reachable_from_elsewhere,
          an_image_with_its_own_user_joins_the_hub, the_advice_works)

if __name__ == "__main__":
    named = [(check.__name__.replace("_", " "), check) for check in CHECKS]
    run_with_image(choose(named, CHECKS), run_all, all_languages=False)
