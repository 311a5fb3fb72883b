"""An undo, a merge or a removal keeps the results that are still valid, and only those."""
from harness import main
from term_fixtures import ECHO, TermTest, built_by, course

ONE = ("--course", "course", "--labs", "one")


class ResultReuse(TermTest):
    def setUp(self):
        super().setUp()
        self.put({**course(""), "hook": ""})
        self.put({f"class/s{name}": built_by(f"echo {name} >> {self.folder}/built; sh {self.folder}/hook {name}")
                  for name in "abc"})

    def retested(self, *words, **options):
        """Grades the class, and returns whose work was built."""
        self.put({"built": ""})
        self.dlab("class", *ONE, *words, **options)
        return (self.folder / "built").read_text().split()

    def test_an_undo_keeps_results_and_replays(self):
        self.put({"class/sb/echo.py": ECHO.replace('.get("echo")', '.get("other")')})
        self.assertEqual(self.retested(), ["a", "b", "c"])
        files = "students/sb/index.html", "students/sb/one-one.html", "grades.csv"
        before = [self.output(name) for name in files]
        self.put({"class/sa/notes.txt": "again"})
        self.assertEqual(self.retested(), ["a"])
        self.dlab("--undo", "2")
        self.assertEqual(self.retested(), ["a"])
        self.assertEqual([self.output(name) for name in files], before)

    def test_the_results_are_those_of_the_run_that_counts(self):
        self.retested()
        self.put({"hook": "false"})
        self.assertEqual(self.retested("--regrade", "sa"), ["a"])
        self.dlab("--undo", "2")
        self.dlab("--undo", "3")
        self.assertEqual((self.retested(), self.scores()["sa"]), ([], 0))
        self.dlab("--undo", "5")
        self.dlab("--undo", "4")
        self.assertEqual((self.retested(), self.scores()["sa"]), ([], 10))

    def test_a_merge_with_other_seeds(self):
        self.retested("--seed", "1")
        self.put({"hook": "false"})
        self.retested("--seed", "2", "--out", "copy")
        self.dlab("--merge", "copy", status=3)
        self.assertEqual((self.retested(), self.scores()["sa"]), ([], 10))

    def test_a_removal_keeps_the_results_of_an_interrupted_run(self):
        self.put({"other/sd": built_by("false"), "hook": f'[ "$1" != c ] || kill -9 -$(cat {self.folder}/pid)'})
        self.dlab("other", *ONE)
        self.retested(status=-9)
        self.put({"hook": ""})
        self.dlab("--remove", "sd", "--yes", status=3)
        self.assertEqual(self.retested(), ["c"])


if __name__ == "__main__":
    main()
