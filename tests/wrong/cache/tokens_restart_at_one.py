# test: outage-restart  lease tokens come from a counter in memory
# next: token be issued twice
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import CacheServer, main


class Wrong(CacheServer):
    count = 0

    def new_token(self):
        self.count += 1
        return self.count


main(Wrong)
