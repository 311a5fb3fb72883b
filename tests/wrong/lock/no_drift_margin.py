# test: lease-clocks  the client's lease is as long as the server's
# next: clock drift
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock

lock.CLIENT_LEASE_MS = lock.LEASE_MS


lock.main()
