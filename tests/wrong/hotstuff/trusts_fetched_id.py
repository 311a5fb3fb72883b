# test: storm  a fetched block is stored under the ID that its sender claims
# next: compute the ID of each fetched block
# rule: 26
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import FETCH_BLOCKS, Replica, decode_block, main


class Wrong(Replica):
    def on_fetch(self, msg):
        found, id = [], str(msg["body"].get("id"))
        while id in self.blocks and len(found) < FETCH_BLOCKS:
            found.append({**self.blocks[id]._asdict(), "id": id})
            id = self.blocks[id].parent
        if found:
            self.node.send(msg["src"], {"type": "blocks", "blocks": found})

    def on_blocks(self, msg):
        items = msg["body"].get("blocks")
        for item in items if isinstance(items, list) else []:
            if decode_block(item):
                self.blocks.setdefault(str(item.get("id")), decode_block(item))
        self.advance()


main(Wrong)
