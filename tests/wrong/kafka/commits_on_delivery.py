# test: group-rebalance  consume commits what it returns
# next: committed before the message is processed
# rule: 33
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import StateMachine, main  # noqa: E402


class Wrong(StateMachine):
    def consume(self, request):
        reply = super().consume(request)
        offsets = {key: pairs[-1][0] for key, pairs in reply["msgs"].items() if pairs}
        self.advance(self.groups[request["group"]].committed, offsets)
        return reply


main(state=Wrong)
