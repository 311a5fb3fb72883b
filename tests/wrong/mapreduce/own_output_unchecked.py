# test: slow-late  a reducer reports the lost map output of other workers, but takes its own as empty
# next: even its own
# rule: 13, 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


class Wrong(mapreduce.MapReduce):
    def find(self, body):
        answer = super().find(body)
        is_local = "msg_id" not in body
        return {"type": "fetch_ok", "pairs": []} if is_local and answer["type"] == "error" else answer


mapreduce.main(Wrong)
