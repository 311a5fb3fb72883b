# test: evolve-rolling  the version is not loaded after a restart
# next: after a restart
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def on_init(self, msg):
        self.run_version(1)


Wrong().node.run()
