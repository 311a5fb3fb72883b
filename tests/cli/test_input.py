#!/usr/bin/env python3
"""`dlab run mapreduce --input`, and the larger messages of live runs."""
import contextlib
import gzip
import json
import sqlite3
import sys
from pathlib import Path

from harness import ROOT, SOAK, dlab, run, run_functions

sys.path.insert(1, str(ROOT / "tests/labs"))
from lab import Lab

PRELUDE = f"import sys; sys.path.insert(0, {str(ROOT / 'solutions/mapreduce/python')!r}); from mapreduce import *\n"
TEXT, WORDS = 'the café\nthe "a\\b" 7\n', {"the": 2, "café": 1, '"a\\b"': 1, "7": 1}


def reference(language="c"):
    row, = (row for row in json.loads(dlab("list --json").stdout)["labs"] if row["id"] == "mapreduce")
    return Lab(row).build(language, ROOT / "solutions/mapreduce" / language)[0]


def changed_reference(code):
    return "python3", "-c", f"{PRELUDE}{code}\nmain()"


def last_result(path="run.db"):
    with contextlib.closing(sqlite3.connect(path)) as store:
        return json.loads(store.execute("SELECT answer FROM operations ORDER BY n DESC").fetchone()[0])["words"]


def job(typed, *options, node=None):
    return dlab("run", "mapreduce", "-f", "sim", "--store", "run.db", *options, "--", *(node or reference()),
                typed=typed + "\n").stdout


def a_book_is_counted_although_a_worker_crashes(language, fabric):
    pages = "".join(path.read_text() for path in sorted(ROOT.glob("stages/**/*.md")))
    Path("book.txt").write_text(" ".join(pages.split())[:1000000] + "\n")
    assert Path("book.txt").stat().st_size > 1000000
    # The slow disks make the map phase last over 2 s. Jobs run in order, so the second one waits for the first.
    output = job("rate lin-kv > nodes 100kB/s\nsend n1 count\ngo 1s\ncrash n3\nn1 index\nstate", "-n", 5, "-f", fabric,
                 "--input", "book.txt", node=reference(language))
    with contextlib.closing(sqlite3.connect("run.db")) as store:
        counts = json.loads(store.execute("SELECT answer FROM operations WHERE f = 'count'").fetchone()[0])["words"]
    lines = run("sh", "-c", "tr -s ' ' '\\n' <book.txt | sort | uniq -c", env={"LC_ALL": "C"}).stdout.splitlines()
    assert counts == {word: int(count) for count, word in map(str.split, lines)}
    assert last_result().keys() == counts.keys()
    assert "\nChecking correct output" in output and "\nRule broken" not in output


def text_is_read_as_people_save_it():
    forms = [TEXT.encode(encoding) for encoding in ("utf-8", "utf-8-sig", "utf-16", "cp1252")]
    forms += [TEXT.encode() + b"\xa0"]  # one stray byte, which is a space in Windows-1252
    forms += [TEXT.replace("\n", end).encode() for end in ("\r\n", "\r", " \n\n\f", "\u2028", "\x1a")]
    forms += [TEXT.replace(" ", space).encode() for space in ("\t", "\u00a0", " " * 20000)]
    for form in forms:
        Path("a.txt").write_bytes(form)
        job("n1 count", "--input", "a.txt")
        assert last_result() == WORDS, form[:100]


def several_files_are_one_text():
    for name, text in ("a", "one"), ("b", ""), ("c d", "two"):
        Path(name).write_text(text)
    job("n1 count pages=3", "--input", "a", "b", "c d", "--input=a", "a")
    assert last_result() == {"one": 3, "two": 1}


def unusable_input_is_explained():
    for content, cause in ((b" \n", "empty"), (b"%PDF-1.4", "PDF"), (gzip.compress(b"a"), "gzip"), (b"a\0b", "binary"),
                           (b"a\n" + b"x" * 16001, "line 2 has a word"), (b"a " * 8000001, "longer than")):
        Path("a").write_bytes(content)
        assert cause in dlab("run mapreduce --input a", status=2).stderr
    Path("a").write_text(TEXT)
    for words, cause in ("a b mapreduce", "cannot read b"), (". mapreduce", "folder"), ("a dag", "does not take"):
        assert cause in dlab(f"run --input {words}", status=2).stderr


def a_wrong_result_is_reported_even_after_an_added_job():
    Path("a").write_text(TEXT)
    node = changed_reference("PROGRAMS['count'] = PROGRAMS['distinct'] = map_count, max")
    job("n1 distinct", "--input", "a", node=node)
    assert last_result() == dict.fromkeys(WORDS, 1)
    output = job("n1 distinct\nn1 count", "--input", "a", node=node)
    assert "Rule broken" in output and "at most 12 pages" in output, output


def a_fork_needs_no_files():
    Path("a").write_text(TEXT)
    job("n1 index", "--input", "a")
    Path("a").unlink()
    dlab("run", "--from", "run.db", "--store", "fork.db", "--", *reference(), typed="n1 count\n")
    assert last_result("fork.db") == WORDS


def only_live_runs_allow_large_messages(fabric):
    Path("a").write_text(" ".join(f"{number:0100}" for number in range(12000)))
    job("n1 count", "-n", 5, "-f", fabric, "--input", "a")
    assert len(last_result()) == 12000
    node = changed_reference("PROGRAMS['count'] = lambda page, text: [['x' * int(sys.argv[1]), 1]], sum")
    assert "1 MB to a node" in job("n1 count pages=1", node=(*node, 1000000))
    assert "60,000" in dlab("test", "mapreduce", "-t", "one-page", "--brief", "--", *node, 60000, status=1)


if __name__ == "__main__":
    books = [("c", "sim"), ("python", "sim"), ("c", "proc"), *([("go", "sim"), ("python", "proc")] if SOAK else [])]
    run_functions([*((a_book_is_counted_although_a_worker_crashes, *book) for book in books),
                   (text_is_read_as_people_save_it,), (several_files_are_one_text,), (unusable_input_is_explained,),
                   (a_wrong_result_is_reported_even_after_an_added_job,), (a_fork_needs_no_files,),
                   (only_live_runs_allow_large_messages, "proc")])
