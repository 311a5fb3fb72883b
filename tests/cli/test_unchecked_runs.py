#!/usr/bin/env python3
"""Histories that are hard to check, and tests that check nothing after their fault."""
import json
import sqlite3
from contextlib import closing

from course_fixtures import HEAD, OWN_LAB, CourseGradingTest, own_lab, shop_work
from harness import ROOT, main, soak_only
from own_lab_fixtures import LabCase, server

UNSURE = ROOT / "tests/nodes/unsure_server.py"
MANY_UNKNOWN = "requests: 400\nanswered: 0%\n"


def lab_text(workload, settings):
    return f"lab: 1\nname: shop\npart: all\nworkload: {workload}\ntest: only\npoints: 100\nnodes: 1\n{settings}"


class HardHistories(LabCase):
    def run_on(self, workload, *arguments, status=0):
        self.write("labs/shop/lab.txt", lab_text(workload, MANY_UNKNOWN))
        return self.runs("shop", "--diagnose", "never", node=["python3", UNSURE, *arguments], status=status)[0]

    def test_a_correct_node_passes(self):
        for workload in "register", "kv":
            self.assertEqual(self.run_on(workload)["verdict"], "passed")

    def test_a_late_stale_read_is_found(self):
        run = self.run_on("register", "stale", status=1)
        self.assertEqual(run["verdict"], "failed")
        self.assertIn("the old value came back", run["seen"])


class MissingValues(LabCase):
    def test_error_20_means_that_there_is_no_value(self):
        for workload in "register", "kv", "counter", "queue":
            self.write("labs/shop/lab.txt", lab_text(workload, "requests: 60\nanswered: 0%\n"))
            [right] = self.runs("shop", node=["python3", UNSURE, "error-20"])
            [wrong] = self.runs("shop", "--diagnose", "never", status=1,
                                node=["python3", UNSURE, "error-20", "forgets"])
            self.assertEqual((right["verdict"], wrong["verdict"]), ("passed", "failed"))
            self.assertIn("linearizability", wrong["rule"])


class Grading(CourseGradingTest):
    @soak_only
    def test_a_history_that_is_too_hard_gives_no_score(self):
        node = UNSURE.read_text().replace('parents[2] / "core/sdk/python"', "parents[1]")
        self.put({"course/course.txt": HEAD + "assignment: shop\npoints: 20\n", "class/right": shop_work(node),
                  "course/labs/shop/lab.txt": lab_text("queue", MANY_UNKNOWN)})
        said = " ".join(self.by_course("class", labs="shop", status=3).split())
        self.assertIn("right: the grader of the lab shop gave no verdict in the test only", said)
        self.assertIn("Lower the test's `clients:`", said)
        self.assertEqual(self.table("grades.csv")[1:], [])
        self.assertNotIn("score", json.loads(self.output("students/right/results.json")))

    def regrade_after(self, seen):
        with closing(sqlite3.connect(self.folder / "grades/grades.db")) as book, book:
            book.execute("UPDATE grades SET verdict = 'unknown', points = 0, passed = 0, seen = ?, "
                         "rule = 'the checker could not decide' WHERE test = 'sell-calm'", [seen])
        return self.by_course("class", labs="shop")

    def test_a_stored_zero_is_graded_again_if_the_checker_gave_up(self):
        self.put({"course": {"course.txt": HEAD + OWN_LAB, **own_lab()}, "class/right": shop_work()})
        self.by_course("class", labs="shop")
        self.assertNotIn("graded again, because", self.regrade_after("no message was lost: the nodes sent too little"))
        self.assertIn("graded again, because", self.regrade_after(
            "the checker could not decide whether 76 operations are linearizable within 200000 steps"))
        self.assertEqual(self.scores(), {"right": 20})


class UncheckedRecovery(LabCase):
    WARNING = "no request was answered after the fault ended at 1.5"

    def output(self, command, settings, status=0):
        self.write("labs/shop/lab.txt", lab_text("echo", f"duration: 3s\n{settings}\n"))
        return self.dlab(*command.split(), "--", *server("echo"), status=status).unwrapped

    def test_clients_that_wait_until_the_end_are_reported(self):
        for faults in "1s kill n1 for 500ms", "1s kill n1; 1500ms start n1", "1s kill n1; 1s loss 50% for 500ms":
            self.assertIn(self.WARNING, self.output("test shop", f"faults: {faults}"))
        self.assertIn(self.WARNING, self.output("check-lab labs/shop", "faults: 1s kill n1 for 500ms", status=1))

    def test_a_fault_that_outlasts_the_requests_is_reported(self):
        self.assertIn("has not checked the recovery",
                      self.output("test shop", "faults: 1s kill n1 for 3s\ntimeout: 300ms"))

    def test_check_lab_reports_a_fault_that_never_begins(self):
        said = self.output("check-lab labs/shop", "faults: 9s kill n1 for 1s", status=1)
        self.assertIn("was never triggered", said)
        self.assertNotIn("no request was answered", said)

    def test_other_schedules_are_not(self):
        for faults in "1s kill n1 for 500ms\ntimeout: 300ms", "1s pause n1 for 500ms", "latency * > * 20ms", "none":
            self.assertNotIn("no request was answered", self.output("test shop", f"faults: {faults}"))


if __name__ == "__main__":
    main()
