# test: snapshot-concurrent  a writing transaction also prewrites the keys that it only reads
# next: only the keys that it writes
# rule: 9, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def execute(self):
        self.written = sorted(self.keys) if self.written else []
        super().execute()


spanner.main(transaction=Wrong)
