# test: election-fence  if /result lacks the value after a timeout, the client gets error 22
# next: Only a failed comparison
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
from etcd import RESULT, Worker, decode, encode, failed, main


class Wrong(Worker):
    def on_published(self, request, reply):
        def checked(result):
            values = [decode(kv, "value") for kv in result.get("kvs", [])]
            Worker.on_published(self, request, dict(result, succeeded=values == [request["body"]["value"]]))

        if failed(reply):
            self.call("kv/range", {"key": encode(RESULT)}, checked)
        else:
            super().on_published(request, reply)


main(Wrong)
