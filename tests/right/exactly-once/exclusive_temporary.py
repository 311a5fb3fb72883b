# part: crash-steps  saves twice in one step, and creates its temporary file exclusively
import os
import pathlib
import runpy

real_open, real_replace = os.open, os.replace


def open_exclusively(path, flags, *more):
    return real_open(path, flags | os.O_EXCL if flags & os.O_CREAT else flags, *more)


def replace_twice(temporary, path):
    real_replace(temporary, path)
    with open(temporary, "xb") as again:
        again.write(pathlib.Path(path).read_bytes())
    real_replace(temporary, path)


for leftover in pathlib.Path(os.environ["DLAB_DATA_DIR"]).glob("*.tmp"):
    leftover.unlink()
os.open, os.replace = open_exclusively, replace_twice
runpy.run_path(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"),
               run_name="__main__")
