# test: fence-restart  a restored session has no timer until its next keep-alive
# next: timer for each restored session
# rule: 28
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def resume_sessions(self):
        pass


lock.main(server=WrongServer)
