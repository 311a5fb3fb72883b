# part: crash-steps
"""Keeps each member of its state in its own file. A redo journal that exists only during a save makes that atomic."""
import os
import pathlib
import runpy
import sys

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "core/sdk/python"))
import dlab

save_file, load_file = dlab.Node.save, dlab.Node.load


def apply_journal(node, name, members):
    for key, value in members.items():
        save_file(node, f"{name}.{key}.member", value)
    os.remove(os.path.join(node.data_dir, f"{name}.journal"))


def save(node, name, value):
    if not isinstance(value, dict):
        return save_file(node, name, value)
    save_file(node, f"{name}.journal", value)
    apply_journal(node, name, value)
    return True


def load(node, name):
    if journal := load_file(node, f"{name}.journal"):
        apply_journal(node, name, journal)
    files = sorted(path.name for path in pathlib.Path(node.data_dir).glob(f"{name}.*.member"))
    return {file.split(".")[-2]: load_file(node, file) for file in files} or load_file(node, name)


dlab.Node.save, dlab.Node.load = save, load
runpy.run_path(str(ROOT / "solutions/exactly-once/python/exactly-once.py"), run_name="__main__")
