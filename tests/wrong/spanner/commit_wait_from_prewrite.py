# test: truetime-commit-wait  the commit wait begins when the prewrites are sent
# next: however long the earlier phases took
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def execute(self):
        self.wait_until = self.clock.latest()
        super().execute()

    def commit_wait(self):
        self.clock.when_past(self.wait_until + 5000, self.succeed)


spanner.main(transaction=Wrong)
