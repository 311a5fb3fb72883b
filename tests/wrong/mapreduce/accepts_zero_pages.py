# test: one-garbage  a job of zero pages gets an empty result
# next: reply with the error
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


class Wrong(mapreduce.MapReduce):
    def ask(self, msg):
        body = msg["body"]
        if type(body.get("pages")) is int and body["pages"] == 0:
            self.node.reply(msg, {"type": body["type"] + "_ok", "words": {}})
        else:
            super().ask(msg)


mapreduce.main(Wrong)
