"""Plays a live run as a user who picks requests and faults from the dashboard's menus at random."""
import contextlib
import re
import subprocess

from harness import DLAB, ROOT

# The rows of the menus' tables, in which @ is a node and # its peer. The menus add the other three as they apply.
MENU_FAULTS = sorted({*re.findall(r'^\t\{ \'.\', "[^"]+", "([^"]+)"', (ROOT / "tui/input/menu.c").read_text(), re.M),
                      "fire @", "deliver", "in-flight"})
REPAIRS = {"crash": "restart all", "powerloss": "restart all", "pause": "resume all", "manual": "deliver"}
EDITS = {"+5s": ["+5s", "-5s", "+100ms"], "+10%": ["+10%", "-10%", "+4%", "-50%"], "100ms": ["100ms", "8ms", "1500ms"]}
OUTPUT_LIMIT = 400_000  # a busy cluster has shown enough by then


class TooFewNodes(Exception):
    pass


class RandomUser:
    def __init__(self, process, lab, rng, faults):
        self.process, self.rng, self.faults, self.has_sockets = process, rng, faults, lab.waits
        self.typed, self.requests, self.output = [], [], ""
        self.roaming = rng.choice([0, 0.5, 0.7])  # some lessons promise nothing unless all requests go to n1
        self.repeating = rng.choice([0, 0.25])  # a repeated value ends some checks
        self.nodes = re.findall(r"^  (n\d+) +(?:up|down)", self.type("state"), re.M)

    def type(self, *commands):
        """The complaint about an unknown command marks the end of the output."""
        self.typed += [command for command in commands if command != "help"]
        with contextlib.suppress(BrokenPipeError):
            self.process.stdin.write("\n".join([*commands, "end-of-output\n"]))
            self.process.stdin.flush()
        lines = []
        while "end-of-output" not in (line := self.process.stdout.readline()):
            if "the lesson assumes more nodes" in line:
                raise TooFewNodes
            assert line, "the run has ended\n" + "".join(lines[-9:]) + self.script()
            lines.append(line)
        self.output += "".join(lines)
        return "".join(lines)

    def script(self):
        return " ".join(self.process.args[2:]) + "\n" + "; ".join(self.typed)

    def menu(self):
        if self.has_sockets:
            return [f"n1 line {self.rng.randrange(5)}"]
        lines = self.type("help").partition("Requests to try:\n")[2].splitlines()
        return [line.strip().replace("pages=12", "pages=2") for line in lines if re.match(r"  (n\d+|all) ", line)]

    def request(self):
        """Some repeat an earlier request, with the same values."""
        rng = self.rng
        choices = self.requests if self.requests and rng.random() < self.repeating else self.menu()
        if not choices:
            return ""
        self.requests.append(rng.choice(choices))
        node, request = self.requests[-1].split(None, 1)
        node = rng.choice(self.nodes) if node != "all" and rng.random() < self.roaming else node
        return f"{'' if self.has_sockets or rng.random() < 0.15 else 'send '}{node} {request}"

    def fault(self):
        rng = self.rng
        command = rng.choice(self.faults)
        if command == "in-flight":
            messages = re.findall(r"in flight: (\S+ > .*)", self.type("state"))
            return f"{rng.choice(['deliver', 'lose', 'redeliver'])} {rng.choice(messages)}" if messages else ""
        node = rng.choice(self.nodes)
        peer = rng.choice([other for other in self.nodes if other != node] * 3 + ["lin-kv"])
        words = (command + "#" * command.endswith(" ")).replace("@", node).replace("#", peer).split()
        return " ".join(rng.choice(EDITS.get(word, [word])) for word in words)

    def play(self, turns=16):
        rng, has_load = self.rng, not self.has_sockets
        for _ in range(turns):
            lines = [self.request()]
            if rng.random() < 0.7:
                lines.insert(rng.randrange(2), self.fault())
            if rng.random() < 0.3:
                lines.append(REPAIRS.get(rng.choice(self.faults).split()[0], "heal"))
            if rng.random() < 0.2 and has_load:
                lines.append(rng.choice(["load on", "load off"]))
            self.type(*lines, f"go {rng.choice([0, 1, 5, 30, 100, 300, 700])}")
            if "Rule broken" in self.output or len(self.output) > OUTPUT_LIMIT:
                return
        self.type("load off" * has_load, "manual off", "heal", "restart all", "resume all", "go 1s")
        self.type(*(f"send {line}\ngo 50" for line in self.menu()), "go 300", "state")


@contextlib.contextmanager
def random_user(lab, options, command, rng, faults, folder):
    """The run is stored in the folder, as run.db."""
    disk = ["--disk"] * any(fault.startswith(("powerloss", "corrupt")) for fault in faults)
    words = ["timeout", 600, DLAB, "run", lab.id, "-f", "sim", "--store", "run.db", *options, *disk, "--", *command]
    with subprocess.Popen([str(word) for word in words], cwd=folder, encoding="utf-8", stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
        yield RandomUser(process, lab, rng, faults)
        process.communicate()
