#!/usr/bin/env python3
"""`dlab grade --course`: points, hidden tests and lateness. test_grade_course_cases.py has the rarer cases."""
from course_fixtures import FORGETFUL, WITH_SCENARIOS, CourseGradingTest, course, gradescope_export
from harness import main

# Of 80 points, the tests have 32 + 16 + 16 + 16. The due date is Saturday 13 March, 04:59 UTC. From Sunday on, 23:59 in
# New York is 03:59 UTC.
CLASS = {
    # submitted (UTC)                   in New York           days  deduction          points
    "a": ("2049-03-13 04:59:59", 80),  # Fri 23:59:59          0
    "b": ("2049-03-13 05:14:59", 80),  # Sat 00:14:59          grace
    "c": ("2049-03-14 04:59:59", 80),  # Sat 23:59:59          1    (1 - 1) x 10%
    "d": ("2049-03-14 05:00:00", 43.2),  # Sun 00:00:00        2    (2 - 1) x 10%      fails both scenarios: 48 x 0.9
    "e": ("2049-03-15 04:00:00", 64),  # Mon 00:00:00          3    (3 - 1) x 10%      80 x 0.8
    "f": ("2049-03-18 03:59:59", 48),  # Wed 23:59:59          5    (5 - 1) x 10%      80 x 0.6
    "g": ("2049-03-18 04:00:00", 0),  # Thu 00:00:00           6    past the cutoff
    "h": ("2049-03-18 04:00:00", 64),  # Thu 00:00:00, due Mon 3    (3 - 1) x 10%      80 x 0.8
}


class LateClass(CourseGradingTest):
    def test_the_tables_agree_with_a_calculation_by_hand(self):
        expected = {f"student-{name}": points for name, (_, points) in CLASS.items()}
        self.put({"course": course(WITH_SCENARIOS + "extension: student-h@example.org +3 days\n"),
                  "export": gradescope_export({f"student-{name}": time for name, (time, _) in CLASS.items()},
                                              {"student-d": FORGETFUL})})
        self.assertRegex(self.by_course("export", status=3), "Held back: student-g")  # their first attempt was in time
        said = self.by_course("export", "--confirm", "earlier-attempt")
        self.assertEqual(self.scores(), expected)
        self.assertEqual(self.table("grades.csv")[0], ["submission", "warm-up", "total", "of"])
        self.assertEqual({row[0]: float(row[-1]) for row in self.table("canvas.csv")[1:]},
                         {"    Points Possible": 80, **expected})
        self.assertEqual([float(row[-1]) for row in self.table("moodle.csv")[1:]], list(expected.values()))
        self.assertNotIn("Warning", said)
        summary = "warm-up: 3 days late, 20% deducted; extension until Mon 2049-03-15 23:59 EDT"
        self.assertIn(summary, said)
        self.assertIn(summary.removeprefix("warm-up: "), self.output("index.html"))
        for name in "index.html", "results.json":
            self.assertIn("warm-up: Due Fri 2049-03-12 23:59 EST. Submitted Sun 2049-03-14 00:00:00 EST, according to "
                          "Gradescope. That is 24 h 1 min after the due date, which counts as 2 days. Deduction: "
                          "(2 days - 1 free) x 10% = 10%. Score: 48 points earned - 10% = 43.2 points.",
                          self.output(f"students/student-d/{name}"))
        self.assertNotIn("clocks changed", self.output("students/student-d/index.html"))
        self.assertIn("47 h 1 min after the due date, which counts as 3 days. The clocks changed in between",
                      self.output("students/student-e/index.html"))
        self.assertNotIn("extended", self.all_text("grades/students/student-g"))
        self.check_hidden_failure("student-d")

    def check_hidden_failure(self, who):
        page = self.output(f"students/{who}/index.html")
        self.assertIn("dlab test echo --test restart --seed", page)
        self.assertEqual(page.count("<dt>Node log"), 1)
        self.assertIn("This test is hidden", page)
        self.assertEqual([p.name for p in (self.folder / "grades/students" / who).glob("warm-up-*")],
                         ["warm-up-restart.html"])
        self.assertNotRegex(self.all_text("grades/students"), "SECRET-TEXT|--test crash|crash.scenario|go 137")
        self.assertIn("LOG-OF-THE-NODE", self.output(f"hidden/{who}/index.html"))
        self.assertIn("warm-up-crash.html", self.output(f"hidden/{who}/index.html"))
        self.assertIn(f"hidden/{who}/index.html", self.output("index.html"))
        for private in "hidden", "scenarios":
            self.assertEqual((self.folder / "grades" / private).stat().st_mode & 0o77, 0)


if __name__ == "__main__":
    main()
