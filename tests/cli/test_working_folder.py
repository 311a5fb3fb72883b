#!/usr/bin/env python3
"""`dlab test` warns of the files that a node writes into its working folder, and of no others."""
from harness import DLAB, ROOT, Case, main, run

NODE = """
import dlab, os
node = dlab.Node()
@node.on("echo")
def echo(msg):
    for path in %s:
        os.makedirs(os.path.dirname(path) or ".", exist_ok=True)
        with open(path, "w") as file:
            file.write("1")
    node.reply(msg, {"type": "echo_ok", "echo": %s})
node.run()
"""
TEST = "test echo -t one -j 1 -- python3 node.py"
WARNING = "changed during the tests. A node should write only to its data folder"


class WorkingFolder(Case):
    env = {"PYTHONPATH": str(ROOT / "core/sdk/python"), "DLAB_RERUN": "0"}

    def write_node(self, paths, answer='msg["body"]["echo"]'):
        (self.work / "node.py").write_text(NODE % (paths, answer))

    def test_the_first_passing_run_warns_and_so_does_the_next(self):
        self.write_node('["state/n1/wal.log"]')
        for _ in range(2):
            self.assertIn(f"warning: state/n1/wal.log {WARNING}", self.says(TEST))

    def test_a_brief_failure_warns(self):
        self.write_node('["a.json", "b.json"]', "0")
        self.assertIn(f".json and 1 other file {WARNING}", self.says(TEST.replace("-j", "--brief -j"), status=1))

    def test_a_large_folder(self):
        (self.work / "old").mkdir()
        for number in range(700):
            (self.work / f"old/{number}").touch()
        self.write_node('["state"]')
        self.assertIn(f"warning: state {WARNING}", self.says(TEST))

    def test_other_files_are_not_blamed(self):
        """The node stands in for an editor that saves during the test."""
        (self.work / "old.json").touch()
        self.write_node('[node.data_dir + "/state", "helper.py", ".node.py.swp", "NOTES.md", "bin/echo"]')
        run("sh", "-c", f'"$0" {TEST} | tee copy.txt >out.txt', DLAB, cwd=self.work, env=self.env)
        output = (self.work / "out.txt").read_text()
        self.assertIn("1 of 1 tests passed", output)
        self.assertNotIn("warning", output)


if __name__ == "__main__":
    main()
