"""How long `dlab test --fabric sim` of each reference solution takes on two cores."""
import statistics

from timing import DLAB, ROOT, TINY, c_node, chosen_labs, python_node, time_test


def run(report, folder):
    options = ["--fabric", "sim", *(["-t", "one"] if TINY else [])]
    seconds = {"C": [], "Python": []}
    for lab in (row["id"] for row in chosen_labs(DLAB)):
        for language, node in (("C", c_node(ROOT, lab, folder)), ("Python", python_node(ROOT, lab))):
            took = time_test(DLAB, lab, options, node, folder)
            seconds[language].append(took.seconds)
            report.line(f"all tests of {lab}, {language}, two cores",
                        f"{took.seconds:.1f} s ({took.runs} runs, {took.cpu_seconds:.1f} s of CPU)")
    for language, goal in (("C", 10), ("Python", 45)):
        median = statistics.median(seconds[language])
        report.at_most(f"the median lab, {language}", median, goal, f"{median:.1f} s")
