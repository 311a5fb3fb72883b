"""Periodic work that survives a database call which never returns."""
import threading
import time
from collections.abc import Callable
from contextlib import suppress

from plumbing import Unavailable, background

PATIENCE = 1.0


def repeat(work: Callable[[], None], pause: float) -> None:
    """Runs `work` again and again in the background. A round that is slow overlaps with the next."""
    def loop() -> None:
        while True:
            start_round(work).wait(PATIENCE)
            time.sleep(pause)

    background(loop)


def start_round(work: Callable[[], None]) -> threading.Event:
    done = threading.Event()

    def run() -> None:
        with suppress(Unavailable):
            work()
        done.set()

    background(run)
    return done
