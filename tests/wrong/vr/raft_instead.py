# test: normal-basic  a correct key-value store, but on Raft
# next: no prepare message contained that value
# rule: 6, 10
import pathlib
import runpy
import sys
folder = pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"
sys.path.insert(0, str(folder))
runpy.run_path(str(folder / "raft-kv.py"), run_name="__main__")
