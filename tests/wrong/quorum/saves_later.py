# test: siblings-crash  the disk is written once a second
# next: -
# rule: 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def on_init(self, msg):
        super().on_init(msg)
        self.save_now()

    def save(self):
        pass

    def save_now(self):
        super().save()
        self.node.timer("save", 1000, self.save_now)


quorum.main(Wrong)
