"""`dlab check` on valid transactions: memory against the number of clients, and time against the history's length."""
import os
import subprocess

from timing import DLAB, TINY
from txn_histories import write_list, write_transactions

SIZE, ROUNDS = (500, 1) if TINY else (50_000, 5)
FEW, MANY = 5, 500


def measure(path):
    """CPU seconds and peak megabytes of one check of all levels."""
    with subprocess.Popen([DLAB, "check", path], stdout=subprocess.PIPE, env={"LC_ALL": "C.UTF-8"}) as child:
        out = child.stdout.read().decode()
        _, child.returncode, usage = os.wait4(child.pid, 0)
    if child.returncode != 0 or out.count("✓") < 4 or "✗" in out:  # registers may leave the first undecided
        raise SystemExit(f"bench: unexpected result for {path}:\n{out}")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def compare(report, folder, name, registers):
    short, few, many = (folder / f"{name}-{which}.edn" for which in ("short", "few", "many"))
    for path, size, clients in (short, SIZE // 10, FEW), (few, SIZE, FEW), (many, SIZE, MANY):
        write_transactions(path, size, clients, registers)
    base, crowded = measure(few)[1], measure(many)[1]
    report.at_most(f"{name}, memory of {MANY} clients", crowded / base, 2,
                   f"{crowded / base:.2f} times that of {FEW} ({crowded:.0f} MB, {base:.0f} MB)")
    brief, long = map(min, zip(*[(measure(short)[0], measure(few)[0]) for _ in range(ROUNDS)]))
    report.at_most(f"{name}, time for {SIZE:,} transactions", long / brief, 12,
                   f"{long / brief:.1f} times that for {SIZE // 10:,} ({long * 1000:.0f} ms)")


def run(report, folder):
    compare(report, folder, "list-append", registers=False)
    compare(report, folder, "rw-register", registers=True)
    write_list(folder / "list.edn", SIZE // 10, FEW)
    peak = measure(folder / "list.edn")[1]
    report.at_most(f"one list, memory for {SIZE // 10:,} operations", peak, 100, f"{peak:.0f} MB")
