# test: trees-heal  anti-entropy runs only once
# next: anti-entropy
# rule: 17
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main  # noqa: E402


class Wrong(Quorum):
    def sync(self):
        super().sync()
        self.node.cancel_timer("sync")


main(Wrong)
