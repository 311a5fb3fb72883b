"""Accepts every history, so that only dlab's own checks of a grader's input can fail a run."""
from dlab_grader import Grader, run


class AcceptsAll(Grader):
    def check(self, history):
        pass


run(AcceptsAll)
