#!/usr/bin/env python3
"""A class graded by a real Slurm, with a rubric and a random seed: tables and pages agree, and the verdicts are those of one machine.
With DLAB_SOAK=1 it is the hostile class of sixty in eight jobs.

usage: slurm.py     It starts a slurmctld and a slurmd of its own, as root (Debian: apt-get install slurm-wlm), and takes some minutes.
BUILD names the build folder; the last line is `N passed, N failed`
"""
import os
import pathlib
import sqlite3
import subprocess
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import tally
import grading

PARTS = 8 if grading.SOAK else 2
# The daemons have no authentication, and listen at the address of their host name.
ON_LOOPBACK = ["unshare", "--uts", "sh", "-c", 'hostname localhost && exec "$@"', "-"]
SETTINGS = """
ClusterName=class
SlurmctldHost={host}(127.0.0.1)
AuthType=auth/none
CredType=cred/none
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
JobAcctGatherType=jobacct_gather/none
SelectType=select/cons_tres
ReturnToService=2
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
SlurmUser=root
SlurmctldPort=16817
SlurmdPort=16818
StateSaveLocation={where}/state
SlurmdSpoolDir={where}/spool
SlurmctldPidFile={where}/slurmctld.pid
SlurmdPidFile={where}/slurmd.pid
NodeName={host} NodeAddr=127.0.0.1 CPUs={cores} RealMemory=1000 State=UNKNOWN
PartitionName=all Nodes={host} Default=YES MaxTime=INFINITE State=UP
"""


def start(where):
    """Both daemons, in the foreground, as our children."""
    (where / "state").mkdir()
    (where / "spool").mkdir()
    config = where / "slurm.conf"
    config.write_text(SETTINGS.format(host="localhost", where=where, cores=os.cpu_count()))
    os.environ["SLURM_CONF"] = str(config)
    logs = [open(where / f"{name}.log", "w") for name in ("slurmctld", "slurmd")]
    return [subprocess.Popen([*ON_LOOPBACK, name, "-D", "-f", config], stdout=log, stderr=log) for name, log in zip(("slurmctld", "slurmd"), logs)]


def main():
    with tempfile.TemporaryDirectory(dir="/var/tmp") as name:
        where = pathlib.Path(name)
        where.chmod(0o755)
        folder = where / "class"
        folder.mkdir()
        if grading.SOAK:
            grading.make_class(folder)
            grading.fill_up(folder, 60)
        grading.hand_in(folder, "lab-1-late", "")
        grading.hand_in(folder, "mistaken", "", next(grading.learners())[2])
        (where / "late.json").write_text('{"labs": {"echo": 40}, "late": {"off_a_day": 10, "days": {"late": 3}}}')
        daemons = start(where)
        try:
            done = subprocess.run([grading.DLAB, "grade", "class", "--labs", "echo", "-n", "1", "--storms", "7", "--rubric", "late.json", "--out", "apart",
                                   "--slurm", str(PARTS), "-j", str(min(2, os.cpu_count()))], cwd=where, capture_output=True, text=True,
                                  timeout=3600 if grading.SOAK else 300)
        finally:
            for daemon in daemons:
                daemon.terminate()
                daemon.wait()
        with sqlite3.connect(where / "apart/grades.db") as book:
            seed, = book.execute("SELECT value FROM begun WHERE key = 'seed'").fetchone()
        grading.grade(folder, where / "alone", "--seed", seed)
        scores = grading.table(where / "apart")
        pages = {name: (where / "apart/students" / name / "index.html").read_text() for name in ("lab-1-late", "mistaken")}
        alone, apart = (grading.verdicts(where / out) for out in ("alone", "apart"))
        checks = {"all are graded": done.returncode == (3 if grading.SOAK else 0) and scores.keys() == grading.table(where / "alone").keys(),
                  "the table follows the rubric": scores.get("lab-1-late") == 28,
                  "the pages agree with it": all(f">{scores.get(name, -1):g} of 40 points" in page for name, page in pages.items()),
                  "the verdicts of one machine": alone == apart != []}
        if not all(checks.values()):
            print(done, *((where / f"{name}.log").read_text()[-2000:] for name in ("slurmctld", "slurmd")))
            print(*sorted(set(alone) ^ set(apart))[:10], sep="\n")
    tally.check_all(checks)
    tally.finish()


if __name__ == "__main__":
    main()
