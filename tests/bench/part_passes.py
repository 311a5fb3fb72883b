"""Against the last release: the time of each lab's full pass on sim, with its C reference. BENCH_BASELINE names a built
tree of that release. A lab that misses the goal is measured twice more, and the fastest round of each tree counts."""
from part_verdicts import BASELINE, baseline_tree, has_baseline, program
from timing import DLAB, ROOT, TINY, c_node, chosen_labs, time_test

GOAL, ROUNDS_MAX = 1.1, 3


def compare(baseline, lab, folder):
    options = ["--fabric", "sim", *(["-t", "one"] if TINY else [])]
    nodes = [(tree, c_node(tree, lab, folder / side)) for tree, side in ((baseline, "old"), (ROOT, "new"))]
    rounds = []
    while True:
        rounds.append([time_test(program(tree), lab, options, node, folder).seconds for tree, node in nodes])
        old, new = map(min, zip(*rounds))
        if new <= GOAL * old or len(rounds) == ROUNDS_MAX:
            return old, new


def run(report, folder):
    if not has_baseline():
        report.line(f"full passes against {BASELINE}", "not measured: the commit is not in the git history")
        return
    baseline = baseline_tree(folder)
    for side in "old", "new":
        (folder / side).mkdir()
    for lab in (row["id"] for row in chosen_labs(DLAB)):
        old, new = compare(baseline, lab, folder)
        report.at_most(f"full pass of {lab}, C", round(new / old, 2), GOAL,
                       f"{new:.2f} s, was {old:.2f} s: {new / old:.2f} times")
