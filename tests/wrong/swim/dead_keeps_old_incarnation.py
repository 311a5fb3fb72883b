# test: join-again  an update that a dead member is dead at a higher incarnation is dropped
# next: already lists as dead
# source: https://github.com/al8n/memberlist/pull/197
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
import swim


class Wrong(swim.Swim):
    def is_newer(self, what, old):
        if old and old[1] == swim.DEAD and what[1] != swim.ALIVE:
            return False
        return super().is_newer(what, old)


swim.main(Wrong)
