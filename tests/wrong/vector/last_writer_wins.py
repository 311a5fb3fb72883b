# test: use-two  one number for each write, as in the lab lamport: the later one wins, also where there is none
# next: compare the version vectors of
# rule: 12 then 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def compare(self, a, b):
        x, y = (max(time.values()) for time in (a, b))
        return "before" if x < y else "after" if x > y else "equal" if a == b else "before" if str(a) < str(b) else "after"


vector.main(Wrong)
