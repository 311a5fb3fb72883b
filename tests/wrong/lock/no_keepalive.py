# test: session-idle  keep-alives do not renew the session
# next: Does it send keep-alives
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def keep_alive(self):
        if self.session is None:
            super().keep_alive()


lock.main(client=WrongClient)
