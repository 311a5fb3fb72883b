"""Runs an assignment's visible tests in Classroom 50. `dlab course package` fills in the settings.

Commit it to your classroom50 repository as CLASSROOM/autograder.py, for all assignments, or as
CLASSROOM/autograders/SLUG/autograder.py. Students can read it."""
import hashlib
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

PACKAGE = ""  # the URL of dlab-course.tar.gz
LANGUAGES = "python c go javascript java rust"
SEEDS = "3"
RUBRIC = "{}"
ASSIGNMENT = os.environ["ASSIGNMENT"]  # its name in course.txt, by default the slug
STORM_TIME = "480"
# sudo drops these. dlab needs them to find compilers, and copies the others into result.json.
VARIABLES = """PATH HOME RUSTUP_HOME CARGO_HOME JAVA_HOME CLASSROOM ASSIGNMENT ASSIGNMENT_TYPE OWNER SUBMISSION_TAG
    COMMIT_URL RELEASE_URL REVIEW_URL""".split()


def run(*command: object) -> None:
    subprocess.run([str(word) for word in command], check=True)


def run_as_root(*command: object) -> None:
    variables = [f"{name}={os.environ[name]}" for name in VARIABLES if name in os.environ]
    run(*(["sudo"] if shutil.which("sudo") else []), "env", *variables, *command)


def install(folder: Path) -> Path:
    """Unpacks the students' package, and installs what dlab and this submission need."""
    run("curl", "-fsSLo", folder / "package.tar.gz", PACKAGE)
    run("tar", "-xzf", folder / "package.tar.gz", "-C", folder)
    top = folder / "dlab-course"
    run_as_root(f"SUBMISSION={Path.cwd()}", "sh", top / "share/dlab/docker/grade/install-languages", *LANGUAGES.split())
    return top


def seed() -> int:
    """The same for each regrade of a submission, and unknown before its commit and tag exist."""
    submission = os.environ["COMMIT_URL"] + os.environ["SUBMISSION_TAG"]
    return int(hashlib.sha256(submission.encode()).hexdigest()[:15], 16)


def main() -> None:
    Path("result.json").unlink(missing_ok=True)
    if not PACKAGE:
        sys.exit("The autograder lacks the URL of dlab-course.tar.gz. Run `dlab course package` with --url.")
    folder = Path(tempfile.mkdtemp(dir=os.environ.get("RUNNER_TEMP")))
    folder.chmod(0o755)
    top = install(folder)
    (folder / "rubric.json").write_text(RUBRIC)
    run("chmod", "o+x", Path.home())  # so that the sandbox can reach ~/.cargo and ~/.rustup
    # As root, because the runner restricts user namespaces.
    run_as_root(top / "bin/dlab", "grade", Path.cwd(), "--single", "--course", top / "share/dlab/course",
                "--labs", ASSIGNMENT, "--seeds", SEEDS, "--seed", seed(), "--storm-time", STORM_TIME,
                "--rubric", folder / "rubric.json", "--out", folder / "grades")
    (result,) = folder.glob("grades/students/*/result.json")
    shutil.copyfile(result, "result.json")


if __name__ == "__main__":
    try:
        main()
    except subprocess.CalledProcessError:
        sys.exit("The submission was not graded. The reason is above.")
