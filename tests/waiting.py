"""How a Python test waits for something that sends no notification. harness.bash has `eventually` for the shell."""
import os
import time

WAIT_S = int(os.environ.get("WAIT_S", 300))
LATE_S = float(os.environ.get("LATE_S", 0))  # imitates a busy machine; see README.md
FIRST_PAUSE_S, LONGEST_PAUSE_S = 0.01, 0.2


def poll(function, seconds=WAIT_S, pause=time.sleep):
    """Returns the function's first true result, or its last result when the time is up.

    `pause` takes a number of seconds, and may return earlier if there is something new to look at.
    """
    time.sleep(LATE_S)
    deadline, pause_s = time.monotonic() + seconds, FIRST_PAUSE_S
    while not (result := function()) and time.monotonic() < deadline:
        pause(pause_s)
        pause_s = min(1.5 * pause_s, LONGEST_PAUSE_S)
    return result


def eventually(function, what="a condition", **options):
    """As poll(), but the test fails when the time is up. `what` is the expectation in words, or returns them."""
    result = poll(function, **options)
    assert result, f"expected {what() if callable(what) else what}"
    return result
