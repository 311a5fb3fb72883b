# test: join-again  a suspicion puts a removed member back on the list
# next: outrank a suspicion
# source: https://github.com/atomix/atomix/pull/962  rule 2
# rule: 22, 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
import swim


class Wrong(swim.Swim):
    def learn(self, updates):
        for name, (incarnation, state) in updates.items():
            if name != self.me and state == swim.SUSPECTED and self.known.get(name) == [incarnation, swim.DEAD]:
                del self.known[name]
        super().learn(updates)


swim.main(Wrong)
