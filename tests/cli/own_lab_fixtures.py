"""A scratch folder with labs that need no C."""
import json
import re
import textwrap

from harness import ROOT, Case

REFERENCE = ["python3", "labs/shop/solution/python/tickets.py"]


def server(workload):
    return ["python3", ROOT / "tests/nodes/single_server.py", workload]


def example(page, first_line):
    """The indented block of a manual page that begins with this line."""
    text = (ROOT / "stages/manual" / page).read_text()
    return textwrap.dedent(re.search(rf"^    {re.escape(first_line)}.*\n(    .*\n|\n)*", text, re.M)[0])


class LabCase(Case):
    def write(self, path, text):
        file = self.work / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(text.encode() if isinstance(text, str) else text)
        return file

    def runs(self, lab, *options, node, status=0, **env):
        """The runs of the first test, from the JSON report."""
        self.dlab("test", lab, *options, "--no-shrink", "--json", "report.json", "--", *node, status=status, env=env)
        return json.loads((self.work / "report.json").read_text())["tests"][0]["runs"]
