# test: total-busy  says it to all others directly, and everybody shows it when it arrives
# next: while an earlier one could still arrive
# rule: 12
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/demos"))
from chat_unordered import Wrong, chat  # noqa: E402

chat.main(Wrong)
