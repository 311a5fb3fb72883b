# test: log-follower  what is committed stands in one file, from which every node takes it, also one that is cut off
# next: do your nodes share a file
# rule: 18
import json, os, pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft

LOOK_MS = 5


class Wrong(raft.Raft):
    def start(self, msg):
        self.path = os.path.join(os.path.dirname(self.node.data_dir), "log.json")
        super().start(msg)
        self.look()

    def set_commit(self, index):
        """A leader writes down where its log begins, that log, and how far it is committed."""
        if self.role == "leader":
            with open(self.path + ".tmp", "w", encoding="utf-8") as file:
                json.dump([self.snapshot["index"], self.log, index], file)
            os.replace(self.path + ".tmp", self.path)
        super().set_commit(index)

    def look(self):
        self.node.timer("look", LOOK_MS, self.look)
        if self.role == "leader" or not os.path.exists(self.path):
            return
        with open(self.path, encoding="utf-8") as file:
            before, entries, commit = json.load(file)
        entries = entries[:commit - before]
        if commit > self.commit >= before and entries[-1]["term"] <= self.term:
            self.truncate_and_append(self.commit, entries[self.commit - before:])
            self.set_commit(commit)


raft.main(Wrong)
