# test: recover-participant  n1 reports an abort after a timeout with the indefinite error 0
# next: does each phase have a timeout
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Coordinator):
    def finish(self, reply):
        super().finish({**reply, "code": 0} if reply.get("code") == 11 else reply)


bank.main(coordinator=Wrong)
