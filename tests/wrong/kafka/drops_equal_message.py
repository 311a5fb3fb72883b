# test: producer-retry  a message that equals the previous one counts as a retry
# next: or by its contents
# rule: 29
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.StateMachine):
    def append(self, request):
        messages = self.messages.get(request["key"], [])
        return len(messages) - 1 if messages[-1:] == [request["msg"]] else super().append(request)


kafka.main(state=Wrong)
