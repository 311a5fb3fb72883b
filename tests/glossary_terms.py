"""The glossary's terms, which both the website and `dlab guide --search` must find first."""
import re

from harness import ROOT

HEADINGS = re.findall(r"^- \*\*(.+?)\*\*", (ROOT / "stages/manual/glossary.md").read_text(), re.M)
FORMS = "{}", '"{}"', "what is {}?", "What is a “{}”?"


def names_of(heading):
    """An entry can have two: "write-ahead log (WAL)"."""
    return [name.strip() for name in re.split("[()]", heading) if name]


def defines(heading, term):
    def plain(name):
        return name.lower().replace("-", " ").removeprefix("the ").removesuffix("s")

    return plain(term) in map(plain, names_of(heading))


TERMS = sorted({name for heading in HEADINGS for name in names_of(heading)})
