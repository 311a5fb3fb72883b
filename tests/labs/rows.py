"""The table tests/wrong/LAB/rows: wrong nodes that are the lab's reference with a few changes (mutated_node.py).

A row is `NAME TEST CHANGE`. Each indented line below it adds another change. A line that starts with # is a comment.
"""
import pathlib
from typing import NamedTuple

NODE = pathlib.Path(__file__).resolve().with_name("mutated_node.py")


class Row(NamedTuple):
    """It has a `parent` and a `name`, as the path of a wrong node has."""
    parent: pathlib.Path
    name: str
    test: str
    changes: tuple

    @property
    def command(self):
        return ["python3", NODE, self.parent.name, *self.changes]


def parse(text, folder):
    rows = []
    for number, line in enumerate(text.splitlines(), 1):
        words = line.split(maxsplit=2)
        if not words or words[0].startswith("#"):
            continue
        if line[0].isspace() and rows:
            rows[-1] = rows[-1]._replace(changes=(*rows[-1].changes, line.strip()))
        elif len(words) == 3 and words[0].isidentifier() and words[0] not in (row.name for row in rows):
            rows.append(Row(folder, words[0], words[1], (words[2],)))
        else:
            raise ValueError(f"{folder / 'rows'}:{number}: expected a new name, a test and a change")
    return rows


def read(folder):
    file = folder / "rows"
    return parse(file.read_text(), folder) if file.exists() else []


def names_in(folder):
    """Of the lab's wrong nodes and rows."""
    return {path.name for path in folder.glob("*.*")} | {row.name for row in read(folder)}
