# test: gossip-equivocate  a relayed vote is dropped if its author has already voted in that round
# next: count once for each
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
import tendermint


class Wrong(tendermint.Validator):
    def key_of(self, body):
        return body["type"], body["round"], body["by"]


tendermint.main(Wrong)
