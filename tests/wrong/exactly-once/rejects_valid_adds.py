# test: calm  the validation rejects every add
# next: which check in your add handler
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
node.on("add", lambda msg: node.reply_error(msg, 12, "delta must be an integer"))
node.on("read", lambda msg: node.reply(msg, {"type": "read_ok", "value": 0}))
node.run()
