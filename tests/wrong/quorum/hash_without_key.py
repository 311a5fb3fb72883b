# test: trees-heal  a branch has the XOR of hashes that do not cover the keys
# next: one value to many keys
# rule: 17
import json
import pathlib
import sys
import zlib
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main, place  # noqa: E402


class Wrong(Quorum):
    def hashes(self, path):
        parts = {}
        for key, state in self.below(path).items():
            digit = place(key)[len(path)]
            parts[digit] = parts.get(digit, 0) ^ zlib.crc32(json.dumps(state, sort_keys=True).encode())
        return {digit: part for digit, part in parts.items() if part}


main(Wrong)
