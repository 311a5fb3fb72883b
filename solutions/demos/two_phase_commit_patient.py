"""The correct node of puzzle-citus: the coordinator waits for votes for so long that the player need not hurry."""
import importlib

demo = importlib.import_module("two-phase-commit")
demo.tpc.VOTES_MS = 60_000

if __name__ == "__main__":
    demo.tpc.main(demo.DrawnBank)
