"""The node of the hot-key demo: the reference solution, with a timeout that outlasts the queue of a saturated node."""
from typing import Any

from drawing import announce_logs, reference

shard = reference("shard")
vars(shard)["RETRY_MS"] = shard.PATIENCE_MS


def start(node: Any) -> None:
    shard.Shard(node)
    announce_logs(node, "took over")


shard.main(start)
