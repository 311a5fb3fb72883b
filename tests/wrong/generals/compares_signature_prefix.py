# test: storm  a signature is compared only up to its own length
# next: truncated
# rule: 17
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
from generals import General


class Wrong(General):
    def is_authentic(self, campaign, order, path, chain):
        return len(chain) == len(path) and all(isinstance(sig, str) and self.signature(signer, campaign.id, order)
                                               .startswith(sig) for signer, sig in zip(path, chain))


Wrong().node.run()
