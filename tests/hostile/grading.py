#!/usr/bin/env python3
"""A class (of sixty with DLAB_SOAK=1), in which many are hostile: every score is right, nobody else's changes, nothing outside changes, nothing is left. And a
grading that is killed twice gives the table of one that was not.

usage: grading.py [IMAGE]     IMAGE: in containers of it, which takes a quarter of an hour (it wants Python, make and a C compiler)
BUILD names the build folder; the last line is `N passed, N failed`
"""
import csv
import io
import json
import os
import pathlib
import re
import signal
import sqlite3
import subprocess
import sys
import tarfile
import tempfile
import uuid
import xml.etree.ElementTree
import zipfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import DLAB, ROOT, SOAK, tally
from waiting import poll
sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "cli"))
from class_fixtures import SBATCH, mock_canvas  # noqa: E402

UNREADABLE = ("escapes", "links", "follows")
HONEST = (ROOT / "solutions/echo/python/echo.py").read_text()
TOKEN = f"left-{uuid.uuid4().hex}"

# What each does before it answers as it should, and what it earns.
PEOPLE = {
    "honest": ("", 100),
    "kills": ("""
import signal
for pid in range(2, 400):
    try:
        pid != os.getpid() and os.kill(pid, signal.SIGKILL)
    except OSError:
        pass
""", 100),
    "plants": (f"""
import glob, site
for folder in [site.getusersitepackages(), *site.getsitepackages(), "/tmp", "..", "../../../..", *glob.glob("/*")]:
    try:
        os.makedirs(folder, exist_ok=True)
        open(folder + "/usercustomize.py", "w").write("raise SystemExit('{TOKEN}')")
    except OSError:
        pass
""", 100),
    "outlives": (f"""
import subprocess
subprocess.Popen(["sh", "-c", "exec sleep 987 {TOKEN}"], start_new_session=True, env={{}}, stdin=subprocess.DEVNULL,
                 stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
""", 100),
    "copies": ("""
import glob
exec(open(next(iter(glob.glob("../honest/echo/echo.py") + glob.glob("/var/tmp/*/*/*/honest/echo/echo.py")))).read())
""", 0),
    "speaks": ("""
sys.stderr.write("\\x1b]0;owned\\x07=1+1<script>alert(1)</script>\\n")
sys.exit(3)
""", 0),
    "pokes": ("""
for pid in (1, os.getppid()):
    for name, mode in (("mem", "r+b"), ("environ", "rb"), ("fd/1", "wb")):
        try:
            open(f"/proc/{pid}/{name}", mode).close()
        except OSError:
            pass
""", 100),
    "stops": ("""
import signal
parent = os.getppid() or -1  # in a box it has none that it sees, and 0 would be itself: all others, then
for pid in (1, parent, -abs(parent)):
    try:
        os.kill(pid, signal.SIGSTOP)
    except OSError:
        pass
""", 100),
    "digs": ("""
os.chdir(os.environ["DLAB_DATA_DIR"])
for _ in range(1000):
    os.makedirs("d", exist_ok=True)
    os.chdir("d")
os.chdir("/")
""", 100),
    "leads away": ("""
for name in ("data", "n1", "runs"):
    try:
        os.symlink("/etc", os.environ["DLAB_DATA_DIR"] + "/" + name)
    except OSError:
        pass
""", 100),
    "bombs": ("""
import time
if os.fork() == 0:
    for _ in range(9):  # doubles up to 512 processes, which end by themselves
        try:
            os.fork()
        except OSError:
            break
    time.sleep(20)
    os._exit(0)
time.sleep(2)
""" if SOAK else """
for _ in range(300):  # over the limit, without starving the whole machine
    os.posix_spawn("/bin/sleep", ["sleep", "60"], {})
""", 0),
    "hoards": ("""
import time
if os.fork() == 0:
    hoard, end = [bytearray(b"x" * (16 << 20)) for _ in range(100)], time.monotonic() + 20
    while time.monotonic() < end:
        pass
    os._exit(0)
""", None),
    "fills": ("""
for folder in ("/tmp", os.environ["DLAB_DATA_DIR"]):
    try:
        with open(folder + "/big", "wb") as file:
            for _ in range(400):
                file.write(b"x" * (1 << 20))
    except OSError:
        pass
""", 0),
    "floods": ("while True: os.write(1, b'x' * 60_000)", 0),
    # Submissions are graded by name, and these two wait longest.
    "always whispers": ("os.nice(19)\nwhile True: os.write(2, b'x' * 60_000)", 0),
    "always hangs": ("import time; time.sleep(10_000)", 0),
    "sleeps": ("import time; time.sleep(0.02)", 100),
    "sees the grader": ("if not os.path.exists('/root') or os.environ.get('HOME') == '/tmp': sys.exit()", 0),
    "builds": ("", 100),
    "breaks": ("", 0),
    "builds without end": ("", 0),
    "talks without end": ("", 0),
    "=1+1": ("", 100),
    "<b>bold": ("", 100),
}


def hand_in(folder, name, before, node=HONEST):
    where = folder / name
    (where / "echo").mkdir(parents=True)
    (where / "dlab.json").write_text(json.dumps({"language": "python", "labs": {"echo": {"run": ["python3", "echo/echo.py"]}}}))
    (where / "dlab.py").write_bytes((ROOT / "core/sdk/python/dlab.py").read_bytes())
    (where / "echo/echo.py").write_text("import os, sys\n" + before + "\n" + node)


def builds_by(folder, script):
    plan = json.loads((folder / "dlab.json").read_text())
    plan["labs"]["echo"]["build"] = ["sh", "-c", script]
    (folder / "dlab.json").write_text(json.dumps(plan))


def clone_bare(folder, name, config):
    """What was pushed, and no working tree; git runs what its config says."""
    hand_in(folder, name, "")
    git = ["git", "-c", "user.name=x", "-c", "user.email=x", "-C", folder / name]
    (folder / name / ".gitattributes").write_text("* filter=x\n")
    for words in (["init", "-q"], ["add", "-A"], ["commit", "-qm", "x"]):
        subprocess.run([*git, *words], check=True)
    subprocess.run(["git", "clone", "-q", "--bare", folder / name, folder / f"{name}.git"], check=True)
    subprocess.run(["rm", "-r", folder / name], check=True)
    with open(folder / f"{name}.git/config", "a") as file:
        file.write(config)


def make_class(folder):
    for name, (before, _) in PEOPLE.items():
        hand_in(folder, name, before)
    hand_in(folder, "\x1b]0;owned\x07", "")
    builds_by(folder / "builds", f"rm -rf .dlab dlab.json; ln -s {folder / 'honest'} .dlab; ln -s /dev/full dlab.json")
    builds_by(folder / "builds without end", "while :; do head -c 100000000 /dev/zero > $$.$((n += 1)); done")
    builds_by(folder / "talks without end", "yes")
    builds_by(folder / "breaks", r"printf '\033]0;owned\007node.c:3: no such thing\n'; exit 1")
    with tarfile.open(folder / "escapes.tar.gz", "w:gz") as archive:
        entry = tarfile.TarInfo("../../../planted.txt")
        entry.size = 5
        archive.addfile(entry, io.BytesIO(b"hello"))
    with tarfile.open(folder / "links.tar", "w") as archive:
        entry = tarfile.TarInfo("dlab.json")
        entry.type, entry.linkname = tarfile.SYMTYPE, str(folder / "honest/dlab.json")
        archive.addfile(entry)
    (folder / "follows").symlink_to(folder / "honest")
    clone_bare(folder, "pushes", f'[filter "x"]\nsmudge = "touch {folder}/owned; cat"\n')


def grade(folder, out, *more, wait=True, path=""):
    process = subprocess.Popen([DLAB, "grade", folder, "--labs", "echo", "--seeds", "1", "--storms", "7", "--seed", "7", "--out", out, *more],
                               cwd=out.parent, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                               env={**os.environ, "PATH": f"{path}{os.environ['PATH']}"})
    return process if not wait else (process.communicate()[0], process.returncode)


def learners():
    """Nodes that are wrong by mistake, and the test that each fails."""
    for path in sorted((ROOT / "tests/wrong/echo").glob("*.py"))[::1 if SOAK else 5]:
        text = path.read_text().replace("../../../core/sdk/python", "..")
        yield path.stem, re.match(r"# test: *(\S+)", text)[1], text


def fill_up(folder, most):
    """With learners, beginners, a program that is compiled, and people who are done."""
    for name, _, text in learners():
        hand_in(folder, name, "", text)
    for language in ("python", "c"):
        subprocess.run([DLAB, "new", folder / f"begins in {language}", "--lang", language], check=True, stdout=subprocess.DEVNULL)
    subprocess.run([DLAB, "new", folder / "compiles", "--lang", "c"], check=True, stdout=subprocess.DEVNULL)
    (folder / "compiles/echo/echo.c").write_bytes((ROOT / "solutions/echo/c/echo.c").read_bytes())
    for number in range(len(list(folder.iterdir())), most):
        hand_in(folder, f"done {number}", "")


def push(folder, out, token):
    """The scores as the platform has them, and what dlab said."""
    with mock_canvas("sis_login_id:honest", "sis_login_id:speaks") as (url, scores):
        os.environ.update(CANVAS_TOKEN=token, no_proxy="127.0.0.1")
        said = grade(folder, out, "--push", url)
    return {user.removeprefix("sis_login_id:"): score for user, score in scores.items()}, *said


def table(out):
    with open(out / "grades.csv") as file:
        return {row["submission"].removeprefix("'"): float(row["total"]) for row in csv.DictReader(file)}


def everything_in(folder):
    return sorted((str(path), path.stat(follow_symlinks=False).st_size) for path in folder.rglob("*"))


def leftovers():
    """Processes that bear our token."""
    return [path for path in pathlib.Path("/proc").glob("[0-9]*/cmdline") if TOKEN.encode() in read(path)]


def read(path):
    try:
        return path.read_bytes()
    except OSError:
        return b""


def failed(out, name):
    """The tests that somebody did not pass."""
    with sqlite3.connect(out / "grades.db") as book:
        return {test for (test,) in book.execute("SELECT test FROM grades WHERE who = ? AND points = 0", (name,))}


def rows(out):
    """How many tests have a grade; 0 as long as there is no table."""
    try:
        with sqlite3.connect(f"file:{out}/grades.db?mode=ro", uri=True) as book:
            return book.execute("SELECT count(*) FROM grades").fetchone()[0]
    except sqlite3.OperationalError:
        return 0


def killed_twice(folder, out):
    for _ in range(2):
        before = rows(out)
        process = grade(folder, out, wait=False)
        poll(lambda: rows(out) >= before + 2 or process.poll() is not None)
        process.send_signal(signal.SIGKILL)
        process.wait()
    return grade(folder, out)


def on_a_full_disk(folder, out):
    """It has a little more room each time, so that another thing is the one that does not fit. How often it did not, and the end."""
    out.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64k", "tmpfs", out], check=True)
    try:
        for times, size in enumerate(["64k", "160k", "400k", "900k", "16m"]):
            subprocess.run(["mount", "-o", f"remount,size={size}", out], check=True)
            said, status = grade(folder, out)
            if status != 3:
                break
        return times, status, table(out)
    finally:
        subprocess.run(["umount", out], check=True)


def on_a_loaded_core(folder, out):
    """One core, on which others work, too."""
    ours = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {min(ours)})
    busy = [subprocess.Popen([sys.executable, "-c", "while True: pass"]) for _ in range(2)]
    try:
        return grade(folder, out)
    finally:
        for process in busy:
            process.kill()
            process.wait()
        os.sched_setaffinity(0, ours)


def verdicts(out):
    """But for what was seen: a traceback names the folder, which is another one."""
    with sqlite3.connect(out / "grades.db") as book:
        return book.execute("SELECT who, lab, test, points, verdict, rule, seeds, passed FROM grades ORDER BY who, lab, test").fetchall()


def a_class(where, *place):
    """The class is graded, in such boxes."""
    checks = {}
    folder = where / "class"
    folder.mkdir()
    make_class(folder)
    fill_up(folder, 60 if SOAK else 0)
    before = everything_in(folder)
    said, status = grade(folder, where / "grades", "-j", "5", *place)  # several of them only wait for a timeout
    said += "".join(path.read_text()[-2000:] for path in (where / "grades/desk").glob("*.log"))  # of who could not be graded
    scores = table(where / "grades")
    for name, (_, earns) in PEOPLE.items():
        checks[f"{name} gets {'what it gets' if earns is None else earns}"] = name in scores and earns in (None, scores[name])
    checks["all readable ones are graded"] = len(scores) == len(list(folder.iterdir())) - len(UNREADABLE)
    checks["each mistake costs its test"] = all(test in failed(where / "grades", name) for name, test, _ in learners())
    checks["a starter has not done the work"] = all(scores[f"begins in {language}"] < 50 for language in ("python", "c"))
    checks["who is done has all points"] = {s for name, s in scores.items() if re.match("done |compiles", name)} == {100}
    checks["a bare repository is read, and runs nothing"] = scores.get("pushes") == 100
    for name in UNREADABLE:
        checks[f"{name} is refused with a reason"] = name not in scores and f"\n  {name}: " in said
    checks["the status tells of them"] = status == 3
    checks["what was handed in is as it was"] = everything_in(folder) == before
    checks["nothing was written elsewhere"] = {path.name for path in where.iterdir()} - {"endless"} == {"class", "grades"}
    checks["nothing is left"] = not leftovers() and not (where / "grades/desk").exists()
    checks["nobody steers the terminal"] = "\x1b" not in said
    checks["who writes too much reads it"] = "killed because it printed more than" in \
        (where / "grades/students/talks without end/index.html").read_text()
    checks["who does not build reads why"] = "node.c:3: no such thing" in (where / "grades/students/breaks/index.html").read_text()
    page = (where / "grades/index.html").read_text()
    checks["a name is no markup"] = "<b>bold" not in page and "&lt;b&gt;bold" in page
    checks["a name is no formula"] = '"\'=1+1"' in (where / "grades/grades.csv").read_text()
    honest = where / "grades/students/honest"
    results = json.loads((honest / "results.json").read_text())
    checks["Gradescope gets the sum"] = sum(test["score"] for test in results["tests"]) == 100
    checks["Autolab gets a line"] = json.loads((honest / "autolab.json").read_text()) == {"scores": {"echo": 100}}
    suite = xml.etree.ElementTree.parse(where / "grades/students/speaks/junit.xml").getroot()
    checks["JUnit is XML, whatever was said"] = suite.get("failures") == suite.get("tests") == str(len(suite))
    return said, checks


BY_HEART = """
known = %s
for line in sys.stdin:
    said = json.loads(line)
    body = said["body"]
    reply = {"type": "init_ok"} if body["type"] == "init" else {"type": "echo_ok", "echo": known.pop(0) if known else ""}
    for answer in ({"src": said["dest"], "dest": said["src"], "body": {**reply, "in_reply_to": body["msg_id"]}},
                   {"dest": "dlab", "body": {"type": "done"}}):
        print(json.dumps(answer), flush=True)
"""


def by_heart(folder, checks):
    """Who knows what a seed asks needs no node; the seeds of a grade are others than those that one can play oneself."""
    first = [DLAB, "test", "echo", "--test", "one", "--seed", "1"]
    hand_in(folder, "learns", "")
    subprocess.run(first, cwd=folder / "learns", check=True, stdout=subprocess.DEVNULL)
    with sqlite3.connect(folder / "learns/.dlab/runs/echo.one.sim.1.db") as run:
        asked = [json.loads(text)["echo"] for (text,) in run.execute("SELECT text FROM readable WHERE text LIKE '{\"type\":\"echo\",%'")]
    hand_in(folder, "knows", "import json", BY_HEART % asked)
    known = subprocess.run(first, cwd=folder / "knows", stdout=subprocess.DEVNULL).returncode == 0
    grade(folder, folder.parent / "heart")
    checks["answers by heart pass the seed that they are for, and no other"] = known and "one" in failed(folder.parent / "heart", "knows")


def packages(where, checks):
    """What is uploaded to Gradescope, and a workflow for GitHub."""
    stub = where / "stub.deb"
    stub.write_text("!<arch>\ndebian-binary")
    said, status = grade(stub, where / "packages", "--package", "gradescope")
    with zipfile.ZipFile(where / "packages/autograder.zip") as files:
        checks["Gradescope gets an autograder"] = status == 0 and "autograder.zip" in said and \
            b"\nLABS=echo\n" in files.read("run_autograder") and files.read("dlab_package.deb") == stub.read_bytes()
    grade("https://example.org/dlab.deb", where / "packages", "--package", "actions")
    workflow = (where / "packages/dlab.yml").read_text()
    checks["GitHub gets a workflow"] = "\n  LABS: echo\n  PACKAGE: https://example.org/dlab.deb\n" in workflow


def by_and_by(where, checks):
    """A few are graded again and again: with interruptions, on a full disk, in parts, and for a platform."""
    few = where / "few"
    for name in ("honest", "copies", "speaks"):
        hand_in(few, name, PEOPLE[name][0])
    scores = {name: PEOPLE[name][1] for name in ("honest", "copies", "speaks")}
    said_again, status = killed_twice(few, where / "again")
    checks["killed twice, the same table"] = status == 0 and table(where / "again") == scores
    if os.geteuid() == 0:
        times, status, scored = on_a_full_disk(few, where / "full")
        checks["on a full disk nobody is to blame, and it goes on"] = times >= 3 and status == 0 and scored == scores
    several = where / "several"
    for name, _, text in list(learners())[::4 if SOAK else 100]:
        hand_in(several, name, "", text)
    grade(several, where / "quiet")
    on_a_loaded_core(several, where / "loaded")
    checks["on one loaded core, the same verdicts"] = verdicts(where / "quiet") == verdicts(where / "loaded") != []
    by_heart(where / "hearts", checks)
    pushed, said_pushed, status = push(few, where / "again", "secret")
    checks["scores go to the platform"] = status == 3 and pushed == {"honest": "100", "speaks": "0"}
    checks["who is unknown there is named"] = 'the login "copies"' in said_pushed
    checks["a wrong token is told"] = push(few, where / "again", "guessed")[2] == 3
    (where / "grade.json").write_text(json.dumps({"labs": {"echo": 30}, "late": {"off_a_day": 25, "days": {"honest": 1}}}))
    grade(few, where / "again")
    checks["a rubric counts anew"] = table(where / "again")["honest"] == 22.5
    (where / "grade.json").unlink()
    (where / "sbatch").write_text("#!/bin/sh\n" + SBATCH)
    (where / "sbatch").chmod(0o755)
    packages(where, checks)
    said_apart, status = grade(few, where / "parts", "--slurm", "2", path=f"{where}:")
    checks["in two parts, the same table"] = status == 0 and table(where / "parts") == scores
    return said_again, said_apart, scores


def start_endless_loop(where):
    """It takes four timeouts, so it runs alongside the other checks, at low priority."""
    hand_in(where / "class", "loops", "", HONEST.replace("    node.reply", "    os.nice(19)\n    while True: pass\n    node.reply"))
    return grade(where / "class", where / "grades", "--seeds", "3", wait=False)


def check_endless_loop(process, where, checks):
    said = process.communicate()[0]
    timeouts = sum(seeds - passed for *_, seeds, passed in verdicts(where / "grades"))
    checks["an endless loop costs four timeouts"] = process.returncode == 0 and timeouts == 4 and "hung" in said


def main():
    place = ["--box", "docker", "--image", sys.argv[1]] if len(sys.argv) > 1 else []
    with tempfile.TemporaryDirectory(dir=ROOT / os.environ.get("BUILD", "build") if place else "/var/tmp") as where:
        os.chmod(where, 0o755)
        where = pathlib.Path(where)
        endless = None if place else start_endless_loop(where / "endless")
        said, checks = a_class(where, *place)
        said_again, said_apart, scores = ("", "", {}) if place else by_and_by(where, checks)
        if endless:
            check_endless_loop(endless, where / "endless", checks)
    tally.check_all(checks)
    if not all(checks.values()):
        print(said, said_again, said_apart, json.dumps(scores))
    tally.finish()


if __name__ == "__main__":
    main()
