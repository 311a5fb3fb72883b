# test: trees-heal  anti-entropy leaves out the keys whose value is 0
# next: anti-entropy
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum  # noqa: E402


class Wrong(quorum.Quorum):
    def below(self, path):
        return {key: state for key, state in super().below(path).items() if all(state["values"].values())}


quorum.main(Wrong)
