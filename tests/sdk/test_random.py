#!/usr/bin/env python3
"""The SDKs seed the language's own random numbers. A seed repeats them, and no two incarnations share them."""
import json
import shutil
import sys
import unittest
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import ROOT, Case, main, run

SDK = ROOT / "core/sdk"
PYTHON = """
%s
import dlab
node = dlab.Node()
@node.on("init")
def init(msg):
    import random
    print("drew", random.getrandbits(62), random.Random().getrandbits(62), random.Random(7).random())
node.on("echo", lambda msg: node.reply(msg, {"type": "echo_ok", "echo": msg["body"]["echo"]}))
node.run()
"""
C = r"""
#define DLAB_IMPLEMENTATION
#include "dlab.h"
static void echo(struct dlab *d, const struct dlab_msg *m, void *arg)
{
    struct dlab_text *body = dlab_body(d, "echo_ok");
    dlab_put(body, "echo", dlab_get(m->body, "echo"));
    dlab_reply(d, m, body);
}
int main(void)
{
    int first = rand();
    srand(7);
    fprintf(stderr, "drew %d %ld %d\n", first, lrand48(), rand());
    struct dlab *d = dlab_new();
    dlab_on(d, "echo", echo, NULL);
    return dlab_run(d);
}
"""
GO = """package main
import ("dlab"; "log"; "math/rand")
var first = rand.Int63()
func main() {
    second := rand.Int63()
    log.SetFlags(0)
    log.Println("drew", first, second, rand.New(rand.NewSource(7)).Int63())
    n := dlab.New()
    n.On("echo", func(m dlab.Message) {
        var body struct{ Echo string }
        m.Decode(&body)
        n.Reply(m, dlab.Body{"type": "echo_ok", "echo": body.Echo})
    })
    n.Run()
}
"""


class OwnRandomNumbers(Case):
    """Each incarnation logs two numbers that the SDK should seed, and one that the program has seeded itself."""
    env = {"PYTHONPATH": str(SDK / "python")}

    def play(self, command, seeds, **env):
        report = self.dlab("test", "echo", "-t", "one", "--seeds", seeds, "-j", "1", "--json", "-", "--", *command,
                           env=env)
        return json.loads(report)["tests"][0]["runs"]

    def check(self, *command, seeds=2, method="cold"):
        runs, cold = self.play(command, seeds), self.play(command, seeds, DLAB_REUSE="0", DLAB_FORK_SERVER="0")
        self.assertEqual([run["hash"] for run in runs], [run["hash"] for run in cold])
        self.assertEqual(len({run["hash"] for run in runs}), seeds)
        self.assertIn(method, str(runs[-1]["starts"]))
        self.dlab("run", "-n", "2", "--fabric", "sim", "--", *command, typed="kill n1\ngo 100\nstart n1\ngo 100\n")
        log = self.dlab("replay --raw")
        draws = [line.split("drew ")[1].split() for line in log.splitlines() if "drew " in line]
        self.assertEqual([len(set(column)) for column in zip(*draws)], [3, 3, 1], log)

    def test_python(self):
        for first_line in "from random import randint", "":
            (self.work / "node.py").write_text(PYTHON % first_line)
            self.check("python3", "node.py", seeds=14, method="checkpoint")

    def test_a_python_module_of_the_same_name(self):
        (self.work / "random.py").write_text("NAME = 'mine'")
        (self.work / "node.py").write_text("import dlab, random\nprint(random.NAME)")
        env = {**self.env, "DLAB_LOCKSTEP": "1", "DLAB_SEED": "1"}
        self.assertEqual(run("python3", "node.py", cwd=self.work, env=env), "mine\n")

    def test_c(self):
        (self.work / "node.c").write_text(C)
        run("cc", "-I", SDK / "c", "-o", "node", "node.c", "-lm", cwd=self.work)
        self.check("./node", seeds=8, method="checkpoint")

    @unittest.skipUnless(shutil.which("go"), "needs Go")
    def test_go(self):
        (self.work / "go.mod").write_text(f"module node\ngo 1.15\nrequire dlab v0.0.0\nreplace dlab => {SDK}/go\n")
        (self.work / "main.go").write_text(GO)
        run("go", "build", "-o", "node", ".", cwd=self.work, env={"GOFLAGS": "-mod=mod", "GOPROXY": "off"})
        self.check("./node")


if __name__ == "__main__":
    main()
