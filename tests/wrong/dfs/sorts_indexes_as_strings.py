# test: meta-files  locate sorts the indexes as strings
# next: numeric order
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def on_locate(self, msg):
        entries = sorted(enumerate(self.files.get(msg["body"]["path"], [])), key=lambda entry: str(entry[0]))
        blocks = [{"block": block, "version": number, "nodes": []} for _, (block, number) in entries]
        self.node.reply(msg, {"type": "locate_ok", "blocks": blocks})


dfs.main(Wrong)
