#!/usr/bin/env python3
"""A test row in C does what it says, or the run says why not. unit/test_test_row.c and test_scene.c have more cases."""
import json

from harness import BUILD, ROOT, Case, main, run

LAB = r"""
#include "kit.h"
#include "phase.h"
#include "registry.h"

static void next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
    buf_str(body, "{\"type\":\"echo\",\"echo\":1}");
}

static void ask(struct play *p) { play_ask(p, 0, "{\"type\":\"echo\",\"echo\":1}"); }
static void flood(struct play *p) { play_workload(p, &(struct workload){ 1, .duration_ms = 9, .next = next }); }

static const struct part part = { "all", "all tests", .next = next };
#define ROW(name) .id = name, .title = name, .nodes = 2, .part = &part
static const struct test tests[] = {
    { ROW("scripted"), .script = "kill n2; for 100; start n2" },
    { ROW("timed"), .day = { .ms = 3000, .weather = "500ms pause n2 for 1s" } },
    { ROW("misspelled"), .phases = PHASES({ "crash", "a node crashes", .script = "kill leadr; for 100" }) },
    { ROW("idle"), .day.count = 5, .phases = PHASES({ "crash", "a node crashes", .script = "kill n2" }) },
    { ROW("forgotten"), .play = ask, .phases = PHASES({ "crash", "a node crashes", .script = "kill n2" }) },
    { ROW("instant"), .play = flood },
    { 0 },
};
static const struct lab lab = { "trial", "a lab with mistakes", 1, LAB_LINES, tests };
const struct lab *const all_labs[] = { &lab, 0 };
"""


class LabKit(Case):
    def play(self, test):
        report = run("./dlab", "test", "trial", "-t", test, "-j", "1", "--keep", "--json", "-", "--", "./node",
                     status=None, cwd=self.folder, env={"DLAB_HOME": str(ROOT)})
        return json.loads(report.stdout)["tests"][0]["runs"][0]

    def test_rows(self):
        (self.folder / "trial.c").write_text(LAB)
        includes, libraries = (run("make", "-s", "--no-print-directory", "--eval", f"options: ; @echo {value}",
                                   "options", cwd=ROOT).stdout.split()
                               for value in ("$(INCLUDES) $(KIT_INCLUDES)", "$(LIBS)"))
        run("cc", "-D_GNU_SOURCE", *includes, "-o", self.folder / "dlab", self.folder / "trial.c",
            BUILD / "core/cli/main.o", BUILD / "libdlab.a", *libraries, cwd=ROOT)
        run("cc", "-I", ROOT / "core/sdk/c", "-o", "node", ROOT / "solutions/echo/c/echo.c", "-lm", cwd=self.folder)
        for test, fault in {"scripted": "kill n2", "timed": "resume n2"}.items():
            self.assertEqual(self.play(test)["verdict"], "passed")
            [file] = self.folder.glob(f".dlab/runs/trial.{test}.*.db")
            self.assertIn(fault, self.dlab("replay", "--raw", file))
        for test, reason in {"misspelled": "leadr", "idle": "runs its .day", "instant": "needs a rate"}.items():
            result = self.play(test)
            self.assertEqual(result["verdict"], "unknown", result)
            self.assertIn(reason, json.dumps(result))
        self.assertIn("did not call play_phases", self.play("forgotten")["skipped"][0]["why"])


main()
