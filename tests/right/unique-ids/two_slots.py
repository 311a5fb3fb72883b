# part: restart
"""Rewrites the older of two files in place, and then selects it with a byte that it writes through mmap."""
import json
import mmap
import pathlib
import runpy
import sys
ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "core/sdk/python"))
import dlab  # noqa: E402

EMPTY, FIRST, SECOND = range(3)


def map_selector(node, name):
    with open(pathlib.Path(node.data_dir, name), "a+b") as file:
        if file.tell() == 0:
            file.truncate(1)
        return mmap.mmap(file.fileno(), 1)


def save(node, name, value):
    if name not in selectors:
        selectors[name] = map_selector(node, name)
    slot = SECOND if selectors[name][0] == FIRST else FIRST
    pathlib.Path(node.data_dir, f"{name}.{slot}").write_text(json.dumps(value))
    selectors[name][0] = slot
    return True


def load(node, name, default=None):
    slot = map_selector(node, name)[0]
    return default if slot == EMPTY else json.loads(pathlib.Path(node.data_dir, f"{name}.{slot}").read_text())


selectors = {}
dlab.Node.save, dlab.Node.load = save, load
runpy.run_path(str(ROOT / "solutions/unique-ids/python/unique-ids.py"), run_name="__main__")
