# test: group-rebalance  any generation may commit
# next: compare the request's generation
# rule: 32
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import StateMachine, main  # noqa: E402


class Wrong(StateMachine):
    def commit_group(self, request):
        if request["group"] not in self.groups:
            return super().commit_group(request)
        self.advance(self.groups[request["group"]].committed, request["offsets"])
        return {"type": "commit_group_ok"}


main(state=Wrong)
