# test: coordinator-back  a locked account is promised again, since n1 asks for none that is locked; but n1 was killed
# next: are both accounts locked
# rule: 20
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "tests/right/two-phase-commit"))
from forgets_locks import Forgetful, main


class Wrong(Forgetful):
    def is_free(self, number, changes):
        return not any(self.accounts[account][1] >= number for account in changes)


main(Wrong)
