# test: room-garbage  ignores a say without a text instead of rejecting it
# next: validate the request's fields
# rule: 9
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
from chat import Chat, main  # noqa: E402


class Wrong(Chat):
    def on_say(self, msg):
        if isinstance(msg["body"].get("text"), str):
            super().on_say(msg)


main(Wrong)
