# test: api-conflict  an update to an equal spec gets no new version
# next: an equal spec
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
import reconcile


class Wrong(reconcile.ApiServer):
    def commit(self, msg, change, obj):
        if change == "modified" and obj == self.objects[obj["name"]]:
            self.node.reply(msg, {"type": "update_ok", "object": obj})
        else:
            super().commit(msg, change, obj)


reconcile.main(api=Wrong)
