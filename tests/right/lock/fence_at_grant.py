# part: fence
"""As with Chubby's sequencers, a token is stale once a later one has been granted the lock."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class Server(lock.Server):
    def on_watch(self, client, token):
        znode = next((znode for znode in self.znodes if znode["token"] == token), None)
        if znode and not self.ahead_of(znode) and self.fences.get(znode["lock"], 0) < token:
            self.fences[znode["lock"]] = token
            self.save()
        super().on_watch(client, token)

    def raise_fence(self, name, token):
        pass


lock.main(server=Server)
