# test: indirect-cut  a member is suspected as soon as the direct ping times out
# next: only after they have all failed
# source: https://github.com/daos-stack/daos/pull/10435  rule 10
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
import swim


class Wrong(swim.Swim):
    def ask_others(self, name):
        self.suspect(name)
        super().ask_others(name)


swim.main(Wrong)
