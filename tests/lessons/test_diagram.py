#!/usr/bin/env python3
"""How figures draw time and state, from made-up events."""
import pathlib
import re
import sys
import unittest
from types import SimpleNamespace
from xml.etree import ElementTree

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import main
from diagram_svg import as_svg
from diagram_text import as_text
from lesson_kit import Figure, Label
from sequence_diagram import Diagram, choose_rows

OVERTAKEN = [(0, "send", "slow"), (100, "send", "fast"), (110, "recv", "fast"), (400, "recv", "slow")]


def arrivals(e):
    return e.kind == "recv" and e.msg


def diagram(script, label=arrivals, **options):
    events = [SimpleNamespace(seq=seq, t=ms / 1000, kind=kind, msg=msg, src="n1", dst="n2")
              for seq, (ms, kind, msg) in enumerate(script)]
    rows, down = choose_rows(events, Figure("test", None, "", label, **options))
    return Diagram(rows, {"n1": "n1", "n2": "n2"}, down)


def arrows(drawn):
    """The heights of each arrow's tail and head."""
    return [tuple(map(int, ends)) for ends in re.findall(r'"M\d+ (\d+)L\d+ (\d+)"', as_svg(drawn, ""))]


class Drawing(unittest.TestCase):
    def test_an_overtaken_message_crosses_the_other(self):
        fast, slow = arrows(diagram(OVERTAKEN))
        self.assertTrue(slow[0] < fast[0] < fast[1] < slow[1], (fast, slow))
        self.assertGreater(slow[1] - slow[0], 10 * (fast[1] - fast[0]))

    def test_the_terminal_shows_the_delay(self):
        self.assertEqual(as_text(diagram(OVERTAKEN)).splitlines(), [
            " ms  n1   n2",
            "  0  ├╮   │   sent: slow",
            "110  ├───▶│   fast",
            "400  │╰──▶│   slow (took 400 ms)"])

    def test_a_level_figure_still_slopes_a_delayed_message(self):
        fast, slow = arrows(diagram(OVERTAKEN, level=True))
        self.assertTrue(slow[0] < fast[0] == fast[1] < slow[1], (fast, slow))

    def test_a_message_may_leave_before_the_figure_or_arrive_after_it(self):
        for drawn in diagram(OVERTAKEN, start=0.105), diagram(OVERTAKEN, lambda e: e.kind == "send" and e.msg):
            self.assertEqual([tail < head for tail, head in arrows(drawn)], [True, True])

    def test_a_longer_pause_takes_more_room(self):
        a, b, c = (tail for tail, _ in arrows(diagram([(ms, "call", ms) for ms in (0, 10, 500)], lambda e: "get")))
        self.assertGreater(c - b, 3 * (b - a))

    def test_cells_and_words_stay_text(self):
        drawn = diagram(OVERTAKEN[1:3], lambda e: Label("<b>", cells={"n2": [("x&", 1), ("y", 2)]}))
        self.assertLessEqual({"<b>", "x&", "y"}, set(ElementTree.fromstring(as_svg(drawn, "<")).itertext()))
        self.assertIn("[x& y]", as_text(drawn))


if __name__ == "__main__":
    main()
