# test: view-partition  an idle primary refuses a cas without logging it
# next: without replicating it
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def prepare(self, request):
        if request["type"] == "cas" and self.commit == len(self.log) and \
                self.store.data.get(str(request["key"]), request["from"]) != request["from"]:
            self.node.reply(self.waiting.pop((request["session"], request["seq"])), self.store.apply(request))
        else:
            super().prepare(request)


vr.main(Wrong)
