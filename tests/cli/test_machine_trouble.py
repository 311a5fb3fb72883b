#!/usr/bin/env python3
"""A suspension or a busy machine never fails a node. usage: test_machine_trouble.py [unittest's arguments]"""
import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import DLAB, Case, main, soak_only
from waiting import poll

WAIT_S = 120
# By default an echo node. It counts its runs in the file `runs`.
# It executes argv[1] before a reply and argv[2] before init.
NODE = """import json, os, signal, sys, time
with open("runs", "a+") as file:
    file.write("x")
    run = file.tell()

def wait_for_the_test():
    open(f"waiting{run}", "w").close()
    while not os.path.exists(f"resumed{run}"):
        time.sleep(0.01)

exec(sys.argv[2])
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": body.get("echo")}
    if body["type"] != "init":
        exec(sys.argv[1])
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
    if "DLAB_LOCKSTEP" in os.environ:
        print('{"dest":"dlab","body":{"type":"done"}}', flush=True)
"""
# With the lowest priority, a little work takes long beside a busy loop.
STARVE = "os.nice(19); end = time.time() + 1.5\nwhile time.time() < end: pass\ntime.sleep(0.3)\n"
REFUSE = "reply.update(type='error', code=11)"
# For unique-ids. A write for each ID spares the node the phases with many IDs.
COUNT_STARTS = """
data, count = os.environ["DLAB_DATA_DIR"], 0
incarnation = len(os.listdir(data))
log = open(f"{data}/{incarnation}", "w")
"""
GENERATE = "count += 1; print(file=log, flush=True); reply['id'] = [message['dest'], incarnation, count]"


def on_one_core():
    os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])


class MachineTrouble(Case):
    def keep_the_core_busy(self, loops):
        for _ in range(loops):
            other = subprocess.Popen(["sh", "-c", "while :; do :; done"], preexec_fn=on_one_core,
                                     start_new_session=True)
            self.addCleanup(other.wait)
            self.addCleanup(other.kill)

    def result_under_load(self, at_echo):
        self.keep_the_core_busy(3)
        self.start("--fabric proc", at_echo, preexec_fn=on_one_core)
        return self.result()

    def start(self, options, at_echo, at_start="", test="echo -t one", **more):
        (self.work / "node.py").write_text(NODE)
        (self.work / "node").write_text(f'#!/bin/sh\nexec {sys.executable} node.py "$@"\n')  # which always starts cold
        (self.work / "node").chmod(0o755)
        words = f"test {test} -j 1 --no-shrink --json report.json {options} -- ./node".split()
        self.process = subprocess.Popen([DLAB, *words, at_echo, at_start], cwd=self.work, stdout=subprocess.DEVNULL,
                                        **more)
        self.addCleanup(self.process.wait)
        self.addCleanup(self.process.kill)

    def suspend(self, run, seconds=0):
        waiting = self.work / f"waiting{run}"
        poll(lambda: waiting.exists() or self.process.poll() is not None)
        self.assertTrue(waiting.exists(), f"there was no run {run}")
        self.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.process.pid, os.WSTOPPED)
        time.sleep(seconds)  # the length of the suspension is the test's input
        self.process.send_signal(signal.SIGCONT)
        (self.work / f"resumed{run}").touch()

    def result(self):
        self.process.wait(3 * WAIT_S)
        return json.loads((self.work / "report.json").read_text())["tests"][0]["runs"][0]

    def test_a_failure_under_load_is_repeated(self):
        result = self.result_under_load(f"if run == 1: exec({STARVE + REFUSE!r})")
        self.assertEqual(result["verdict"], "passed")
        self.assertIn("was repeated, because the machine is busy", "".join(result["notices"]))

    def test_three_failures_under_load_have_no_verdict(self):
        result = self.result_under_load(STARVE + REFUSE)
        self.assertEqual((result["verdict"], result["timed_out"]), ("unknown", True))
        self.assertRegex(result["seen"], r"waited \d+ ms for a processor")

    def test_a_node_that_spins_under_load_fails(self):
        self.assertEqual(self.result_under_load("while True: pass")["verdict"], "failed")

    def test_a_crash_under_load_fails(self):
        self.assertEqual(self.result_under_load(STARVE + "os._exit(1)")["verdict"], "failed")

    def test_a_handler_that_waits_for_a_processor_gets_more_time(self):
        self.keep_the_core_busy(3)
        self.start("", "while time.time() < end: pass", "end = time.time() + 12", preexec_fn=on_one_core)
        self.assertEqual(self.result()["verdict"], "passed")

    def test_a_suspended_run_is_repeated(self):
        self.start("--fabric proc", "if run == 1: wait_for_the_test(); reply['echo'] = 'late'")
        self.suspend(1)
        self.assertEqual(self.result()["verdict"], "passed")

    def test_the_repeat_fails_a_wrong_node(self):
        self.start("--fabric proc", "run == 1 and wait_for_the_test(); reply['echo'] = 'wrong'")
        self.suspend(1)
        self.assertEqual(self.result()["verdict"], "failed")

    def test_three_suspended_runs_have_no_verdict(self):
        self.start("--fabric proc", "wait_for_the_test()")
        for run in 1, 2, 3:
            self.suspend(run)
        result = self.result()
        self.assertEqual(result["verdict"], "unknown")
        self.assertIn("dlab was suspended", result["seen"])

    def test_a_node_cannot_pretend_a_suspension(self):
        self.start("--fabric proc", "os.kill(os.getppid(), signal.SIGCONT); os._exit(1)")
        self.assertEqual(self.result()["verdict"], "failed")
        self.assertNotIn("xxx", (self.work / "runs").read_text())  # a crash is tried once more, with other names

    def test_a_crash_on_sim_fails_however_often_dlab_is_suspended(self):
        self.start("", "wait_for_the_test(); os._exit(1)")
        for run in 1, 2, 3:
            self.suspend(run)
        self.assertEqual(self.result()["verdict"], "failed")

    @soak_only
    def test_a_step_on_sim_outlasts_its_limit(self):
        self.start("", "if run == 1: time.sleep(0.3); wait_for_the_test(); time.sleep(1)")
        self.suspend(1, 11)
        self.assertEqual(self.result()["verdict"], "passed")

    @soak_only
    def test_a_node_that_waits_for_a_processor_gets_more_time(self):
        self.keep_the_core_busy(8)
        for fabric, seconds in ("proc", 14), ("sim", 24):
            self.start(f"--fabric {fabric}", "", f"end = time.time() + {seconds}\nwhile time.time() < end: pass",
                       preexec_fn=on_one_core)
            self.assertEqual(self.result()["verdict"], "passed", fabric)

    @soak_only
    def test_a_node_that_hangs_at_its_start_fails(self):
        for fabric in "proc", "sim":
            self.start(f"--fabric {fabric}", "", "time.sleep(1000)")
            self.assertEqual(self.result()["rule"], "a node answers init")

    @soak_only
    def test_a_node_without_done_that_starts_slowly_is_not_asked_for_it(self):
        self.start("", "", "os.environ.pop('DLAB_LOCKSTEP', 0); time.sleep(12)")
        self.assertIn("did not answer init", self.result()["seen"])

    def add_lab_with_400_requests(self):
        (self.work / "labs/many").mkdir(parents=True)
        (self.work / "labs/many/lab.txt").write_text(
            "lab: 1\nname: many\npart: one\nworkload: echo\ntest: calm\npoints: 100\nnodes: 1\nrequests: 400\n")

    @soak_only
    def test_waiting_for_a_processor_does_not_count_against_the_real_time_limit(self):
        self.add_lab_with_400_requests()
        self.keep_the_core_busy(4)
        self.start("", "end = time.process_time() + 0.07\nwhile time.process_time() < end: pass", test="many",
                   preexec_fn=on_one_core)
        self.process.wait(5 * WAIT_S)
        result = self.result()
        self.assertEqual(result["verdict"], "passed", result)
        self.assertGreater(result["real_ns"], 120e9)

    @soak_only
    def test_a_run_that_was_cut_off_is_not_compared(self):
        self.add_lab_with_400_requests()
        self.start("--check-determinism", "time.sleep(0.5 * (run == 1))", test="many")
        result = self.result()
        self.assertEqual(result["verdict"], "unknown")
        self.assertRegex(result["seen"], "cannot be compared.*of real time")

    def test_a_shortened_phase_is_not_nondeterminism(self):
        slow_starts = "time.sleep(3 * (70 <= run < 73 or run > 160))"  # the second run gets further
        self.start("--check-determinism", GENERATE, COUNT_STARTS + slow_starts, test="unique-ids -t restart")
        result = self.result()
        self.assertEqual(result["verdict"], "passed", result)
        self.assertIn("260 incarnations", str(result["skipped"]))

    @soak_only
    def test_load_does_not_shorten_a_phase(self):
        self.keep_the_core_busy(4)
        self.start("--seed 1 --diagnose never", GENERATE, COUNT_STARTS + "incarnation %= 256",
                   test="unique-ids -t restart", preexec_fn=on_one_core)
        self.assertEqual(self.result().get("phase", {}).get("id"), "many-restarts")


if __name__ == "__main__":
    main()
