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
JAVASCRIPT = """import * as dlab from "./dlab.js";
%s
const node = new dlab.Node();
node.on("echo", (msg) => node.reply(msg, { type: "echo_ok", echo: msg.body.echo }));
node.run();
"""
# Each of these exits unless the seed that it sets before the SDK starts still holds afterwards.
SEEDS_FIRST_PYTHON = """import random
seed, draws = %s
random.seed(seed)
twin = random.Random(seed)
assert all(random.random() == twin.random() for _ in range(draws))
import dlab
assert random.random() == twin.random()
"""
SEEDS_FIRST_C = """#include <stdlib.h>
static int expected;
static __attribute__((constructor)) void seed(void) { srand(7); expected = rand(); srand(7); }
#include "%s"
static __attribute__((constructor)) void check(void) { if (rand() != expected) exit(1); }
"""
SEEDS_FIRST_GO = """package main
import "math/rand"
var _ = func() bool { rand.Seed(7); return true }()
func init() {
    if rand.Int63() != rand.New(rand.NewSource(7)).Int63() { panic("the seed was lost") }
}
"""
EARLIER_GO_PACKAGE = 'package early\nimport "math/rand"\nfunc init() { %s }\n'
DRAWS_IN_GO = 'package main\nimport (_ "a/early"; _ "dlab"; "math/rand")\nfunc main() { println(rand.Int63()) }\n'
SEEDS_FIRST_JAVASCRIPT = 'import "./generator.js";\n' + JAVASCRIPT % "if (Math.random() !== 0.5) process.exit(1);"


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

    @unittest.skipUnless(shutil.which("node"), "needs Node.js")
    def test_javascript(self):
        shutil.copy(SDK / "javascript/dlab.js", self.work)
        (self.work / "package.json").write_text('{"type": "module"}')
        (self.work / "node.js").write_text(JAVASCRIPT % 'console.log("drew", Math.random(), Math.random(), 7);')
        self.check("node", "node.js", seeds=3, method="host")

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


class OwnSeed(Case):
    env = {"DLAB_CONFIRM": "0", "CFLAGS": "-O0", "GOPROXY": "off"}

    def enter_workspace(self, language):
        self.dlab("new", language, "--lang", language)
        self.work /= language
        shutil.copytree(ROOT / "solutions/echo" / language, self.work / "echo", dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("go.mod"))

    def assert_passes(self, options, *methods):
        done = self.dlab(f"test echo -t one -j 1 --json report.json {options}", status=None)
        if "the sandbox" in done or "user namespaces" in done:
            self.skipTest("the sandbox is unavailable")
        self.assertEqual(done.returncode, 0, done)
        runs = json.loads((self.work / "report.json").read_text())["tests"][0]["runs"]
        self.assertLessEqual(set(methods), {run["starts"]["method"] for run in runs})

    def test_python(self):
        self.enter_workspace("python")
        node = self.work / "echo/echo.py"
        shutil.copy(SDK / "python/dlab.py", node.parent)
        node.write_text(SEEDS_FIRST_PYTHON % "2024, 0" + node.read_text())
        self.assert_passes("-n 14", "cold", "fork", "checkpoint")
        self.assert_passes("-n 2 --box", "snapshot")

    def test_each_kind_of_python_seed(self):
        env = {"PYTHONPATH": str(SDK / "python"), "DLAB_LOCKSTEP": "1", "DLAB_SEED": "1"}
        for seed_and_draws in "0, 0", "-2**200, 0", "0.5, 0", "'salt' * 500, 0", "b'', 0", "7, 1", "7, 312", "7, 5000":
            run("python3", "-c", SEEDS_FIRST_PYTHON % seed_and_draws, env=env)
        unseeded = "import dlab, random", "import random, dlab", "import random; random.seed(); import dlab"
        draws = {run("python3", "-c", f"{start}; print(random.random())", env=env) for start in unseeded}
        self.assertEqual(len(draws), 1)

    def test_c(self):
        (self.work / "node.c").write_text(SEEDS_FIRST_C % (ROOT / "solutions/echo/c/echo.c"))
        run("cc", "-I", SDK / "c", "-o", "node", "node.c", "-lm", cwd=self.work)
        self.assert_passes("-n 8 -- ./node", "cold", "checkpoint")

    @unittest.skipUnless(shutil.which("go"), "needs Go")
    def test_go(self):
        self.enter_workspace("go")
        (self.work / "echo/seed.go").write_text(SEEDS_FIRST_GO)
        self.assert_passes("", "cold")

    @unittest.skipUnless(shutil.which("go"), "needs Go")
    def test_a_go_package_that_starts_before_the_sdk(self):
        (self.work / "go.mod").write_text(f"module a\ngo 1.15\nrequire dlab v0.0.0\nreplace dlab => {SDK}/go\n")
        (self.work / "main.go").write_text(DRAWS_IN_GO)
        (self.work / "early").mkdir()
        for statement, sequences in ("rand.Seed(7)", 1), ("rand.Int()", 2):
            (self.work / "early/early.go").write_text(EARLIER_GO_PACKAGE % statement)
            run("go", "build", "-o", "node", ".", cwd=self.work, env=self.env)
            draws = {run("./node", cwd=self.work, env={"DLAB_SEED": seed}) for seed in "12"}
            self.assertEqual(len(draws), sequences, statement)

    @unittest.skipUnless(shutil.which("node"), "needs Node.js")
    def test_javascript(self):
        self.enter_workspace("javascript")
        (self.work / "generator.js").write_text("Math.random = () => 0.5;")
        (self.work / "node.js").write_text(SEEDS_FIRST_JAVASCRIPT)
        self.assert_passes("-n 3 -- node node.js", "host")


if __name__ == "__main__":
    main()
