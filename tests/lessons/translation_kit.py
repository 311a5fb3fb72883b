"""Reads the translations of the lessons' code, and lets dlab apply them."""
import os
import re
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DLAB = (ROOT / os.environ.get("BUILD", "build") / "dlab").resolve()
LESSONS = {path.parent.name: path.parent for path in sorted(ROOT.glob("stages/*/*/guide.md"))}
TITLES = {"go": "Go", "c": "C", "javascript": "JavaScript", "java": "Java", "rust": "Rust"}
FENCED = re.compile(r"^ *```.*?^ *```$", re.M | re.S)


def guide(*words, home=ROOT, folder="/"):
    return subprocess.run([DLAB, "guide", *words, "--raw"], env={**os.environ, "DLAB_HOME": str(home)}, cwd=folder,
                          check=True, stdout=subprocess.PIPE, encoding="utf-8").stdout


def blocks_of(lab):
    """A dict from language to code, for each block in the lab's snippets.md."""
    path, groups = LESSONS[lab] / "snippets.md", []
    for language, code in re.findall(r"^```(\w+)\n(.*?)^```$", path.read_text() if path.exists() else "", re.M | re.S):
        if language == "python":
            groups.append({})
        groups[-1][language] = code
    return groups


def starter_block_of(lab):
    """The one of those blocks that generated starters include, or None."""
    text = (LESSONS[lab] / "snippets.md").read_text() if blocks_of(lab) else ""
    before, heading, _ = text.partition("## In the starter\n")
    return blocks_of(lab)[before.count("```python\n")] if heading else None


def rows_of(text):
    """A dict from a language's title to code, for each group of labelled rows."""
    for group in re.findall(r"(?:^    .*\n)+", text, re.M):
        rows = re.findall(r"^    (\w+) +(.*\n(?: {16}.*\n)*)", group, re.M)
        yield {title: re.sub(r"\n {16}", "\n", code).rstrip() for title, code in rows}


def prose_of(lab):
    """The lab's lesson, hints and starter comments, without fenced blocks."""
    paths = [LESSONS[lab] / name for name in ("guide.md", "hints.md", "start.txt")] + [ROOT / "stages/rule-hints.md"]
    return FENCED.sub("", "\n\n".join(path.read_text() for path in paths if path.exists()))


def steps_of(lesson):
    return "\n\n".join(re.findall(r"^### One way to build it\n(.*?)(?=^##|\Z)", FENCED.sub("", lesson), re.M | re.S))


def spans_in(prose):
    """The inline code that dlab translates: all but that in sentences about Python."""
    spans = []
    for sentence in re.findall(r"(?:`[^`]*`|[^`])+?(?:[.?]\)?\s|\n\n|\Z)", prose):
        if "Python" not in sentence:
            spans += [" ".join(span.split()) for span in re.findall(r"`([^`]+)`", sentence)]
    return sorted(set(spans))


def spans_of(lab):
    return spans_in(prose_of(lab))


def translate(lab, markdown, languages=TITLES):
    """The Markdown in each language, as dlab shows it if it is the lab's lesson."""
    with tempfile.TemporaryDirectory() as home:
        folder = Path(home, LESSONS[lab].relative_to(ROOT))
        folder.mkdir(parents=True)
        for path in (LESSONS[lab] / "snippets.md", ROOT / "stages/snippets.md", ROOT / "stages/manual", ROOT / "core"):
            Path(home, path.relative_to(ROOT)).symlink_to(path)
        (folder / "guide.md").write_text(markdown)
        return {language: guide(lab, "--lang", language, home=home) for language in languages}


def translate_spans(lab, spans):
    """For each language, a dict from span to translation."""
    texts = translate(lab, "".join(f"`{span}`\n\n" for span in spans))
    return {language: dict(zip(spans, re.findall(r"^`(.*)`$", text, re.M))) for language, text in texts.items()}
