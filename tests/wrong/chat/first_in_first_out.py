# test: causal-far  each node keeps the order of its own texts, and no other order
# next: detect that a dependency is still missing
# rule: 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/chat"))
from own_logs import OwnLogs, chat


class Wrong(OwnLogs):
    pass


chat.main(Wrong)
