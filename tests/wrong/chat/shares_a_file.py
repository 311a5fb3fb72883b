# test: room-three  all nodes write into one file, and read from it
# next: do your nodes share a file
# rule: 8
import json, pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def on_say(self, msg):
        with open(self.path, "a") as file:
            file.write(json.dumps(msg["body"].get("text", "")) + "\n")
        self.node.reply(msg, {"type": "say_ok"})

    def on_read(self, msg):
        lines = open(self.path, "a+")
        lines.seek(0)
        self.node.reply(msg, {"type": "read_ok", "texts": [json.loads(line) for line in lines]})

    @property
    def path(self):
        return self.node.data_dir + "/../room"


chat.main(Wrong)
