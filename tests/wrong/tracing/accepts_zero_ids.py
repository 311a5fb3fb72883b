# test: context-headers  an ID of all zeros is accepted
# next: IDs of all zeros
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def is_valid_id(self, id):
        return True


Wrong().node.run()
