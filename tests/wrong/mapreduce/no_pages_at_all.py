# test: one-garbage  where `pages` is missing, it answers as for no pages
# next: validate the request's fields
# rule: 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def ask(self, msg):
        if type(msg["body"].get("pages")) is int:
            super().ask(msg)
        else:
            self.node.reply(msg, {"type": msg["body"]["type"] + "_ok", "words": {}})


main(Wrong)
