# test: view-logs  operations that commit together are executed from the newest to the oldest
# next: in order
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr  # noqa: E402


class Wrong(vr.Replica):
    def execute_up_to(self, op):
        for request in reversed(self.log[self.commit:op]):
            self.commit += 1
            result = self.store.apply(request)
            if client := self.waiting.pop((request["session"], request["seq"]), None):
                self.node.reply(client, result)


vr.main(Wrong)
