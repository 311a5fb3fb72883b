# test: broadcast-basic  the primary ignores its outstanding proposals
# next: includes all earlier proposals
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Leader):
    def propose(self, request):
        self.speculative.data = dict(self.voter.store.data)
        super().propose(request)


zab.main(leader=Wrong)
