"""A small node with a choice of bugs, and the base class of the tests of `dlab explore`."""
import json
import re

from learner_fixtures import LearnerTest

# A node for unique-ids. An ID is the node's name, its incarnation and a counter; `incarnation.py` supplies the second.
NODE = """import json, os, sys
from incarnation import incarnation
starts = os.path.join(os.environ["DLAB_DATA_DIR"], "starts")
with open(starts, "a") as file:
    file.write("x")
prefix, count = incarnation(os.path.getsize(starts)), 0
for line in sys.stdin:
    m = json.loads(line)
    count += 1
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"]}
    if m["body"]["type"] == "generate":
        body["id"] = f"{m['dest']}-{prefix}-{count}"
    for dest, body in (m["src"], body), ("dlab", {"type": "done"}):
        print(json.dumps({"src": m["dest"], "dest": dest, "body": body}), flush=True)
"""
CORRECT, ONE_CRASH, TWO_CRASHES = "starts", "1", "min(starts, 2)"
IDS = "unique-ids -j 1 --no-storms"
COMMAND = "-- python3 node.py"


class ExploreTest(LearnerTest):
    def write_node(self, incarnation):
        (self.work / "node.py").write_text(NODE)
        (self.work / "incarnation.py").write_text(f"def incarnation(starts):\n    return {incarnation}\n")

    def report(self, words, status=0):
        return json.loads(self.dlab(f"explore --json - {words}", status=status))

    def one_more_run(self, more=""):
        """Even the shortest time limit allows one run."""
        return self.says(f"explore {IDS} --for 0.001s {more} {COMMAND}")

    def printed(self, label, output):
        return re.search(rf"^ +{label} +dlab (.*)$", output, re.M)[1]

    def state_files(self):
        return list(self.work.glob(".dlab/explore/*.json"))
