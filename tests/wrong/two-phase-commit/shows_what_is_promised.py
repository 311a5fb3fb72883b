# test: coordinator-back  a read is told the balance of an account that is locked
# next: are both accounts locked
# rule: 10, 20
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "tests/right/two-phase-commit"))
from forgets_locks import Forgetful, main


class Wrong(Forgetful):
    def is_free(self, number, changes):
        return not any(changes.values()) or super().is_free(number, changes)


main(Wrong)
