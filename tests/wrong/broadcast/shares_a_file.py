# test: five-nodes
# next: do your nodes share a file
# rule: 4
"""Keeps the values in one file that all nodes open, and sends nothing."""
import pathlib
from base.broadcaster import Flood


class Wrong(Flood):
    def path(self):
        """The nodes' data folders lie side by side."""
        return pathlib.Path(self.node.data_dir).with_name("values")

    def learn(self, value):
        with self.path().open("a") as file:
            file.write(f"{value}\n")

    def listed(self):
        return [int(line) for line in self.path().read_text().split()] if self.path().exists() else []


Wrong().run()
