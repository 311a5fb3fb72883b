#!/usr/bin/env python3
"""Lessons, hints and the SDK's reference in each language. tests/lessons/snippets.py compiles their code."""
import ast
import functools
import itertools
import json
import re
import sys
import textwrap
import unittest

from harness import ROOT, Case, main

sys.path.append(str(ROOT / "tests/lessons"))
from translation_kit import (LESSONS, TITLES, blocks_of, guide, rows_of, spans_of, starter_block_of,  # noqa: E402
                             steps_of, translate, translate_spans)

LANGUAGES = ("python", *TITLES)
# Where an SDK declares its public names: a file, the text at which they end, and a pattern.
RUST_PUBLIC = r"(?:^ *pub (?:fn|struct|enum|trait|const) |^    pub (?=\w+:)|export\]\nmacro_rules! )(\w+)"
JAVA_PUBLIC = r"(?<!@Override\n)^    public [^=(\n]*?(\w+)(?:\(| =)"
DECLARATIONS = {
    "python": [("dlab.py", "class _Printed", r"(?:^class |^    def |^        self\.(?=\w+ =)|^(?=SDK))([a-zA-Z]\w*)"),
               ("dlab_validate.py", None, r"^def ([a-z]\w*)")],
    "go": [("dlab.go", None, r"^(?:func (?:\((?:n \*Node|m Message)\) )?|type |const |\t(?=\w+[ ,]+[\w\[]))([A-Z]\w*)"),
           ("dlab_validate.go", None, r"^func \(n \*Node\) ([A-Z]\w*)")],
    "c": [("dlab.h", "#endif", r"^(?:[a-z][^(\n]*?\b(?=dlab\w*(?:\(|;| \{))|#define (?=DLAB_SDK))(\w+)"),
          ("dlab_validate.h", None, r"^static inline \w+ (\w+)"),
          ("dlab_containers.h", None, r"^(?:static inline [\w ]+?\**(?=dlab_map(?!_has_at))|#define (?=\w+\())(\w+)"),
          ("dlab_hmac.h", None, r"^static inline void (?!dlab_hash)(\w+)")],
    "javascript": [("dlab.js", "\n}\n", r"^  (?:async )?([a-z]\w*)(?:\(| =)"),
                   ("dlab.js", None, r"(\w+)(?=(?:, \w+)* \};\n\Z)")],
    "java": [("Dlab.java", None, JAVA_PUBLIC), ("Json.java", None, JAVA_PUBLIC),
             ("Dlab.java", "private record", r"^        public [^(\n]*?(\w+)\(")],
    "rust": [(name, "pub mod macro_support", RUST_PUBLIC)
             for name in ("dlab.rs", "dlab_json.rs", "dlab_convert.rs", "dlab_hmac.rs")],
}
# A macro's helper, the constructor that `new` calls, fields of private structs, and an example in a comment.
INTERNAL = {"json_impl", "constructor", "MsgID", "InReplyTo", "Name", "AtMs", "NodeID", "echo"}
USES = {"python": r"\b(?:node|dlab)\.(\w+)", "go": r"\b(?:n|dlab|m)\.([A-Z]\w*)", "c": r"\b(dlab_\w+)(?=\()",
        "javascript": r"\b(?:node|dlab)\.(\w+)", "java": r"\b(?:node|Json|json)\.([a-z]\w*)",
        "rust": r"\b(?:node\.|json\.(?=[a-z])|dlab::|Json::(?=[a-z]))(\w+)"}
# What must not remain after translation.
PYTHON = r"\b(True|False)\b|\b(tone|settled|timeout_ms)=|\bmsg\[|\bnode_ids\b|//|\*\*|bit_length|\.pop\(|\blambda\b"
NAMES, DICT = r"\bnode\.|^(rpc|save|load)\b", r'[( ]\{"\w+": .*\)'
NOT_IN = {"go": rf"\bNone\b|{NAMES}|{DICT}", "c": rf"\bNone\b|{NAMES}|{DICT}", "javascript": r"\bNone\b",
          "java": rf"\bNone\b|{DICT}", "rust": DICT}


@functools.lru_cache(maxsize=None)
def public_names(language):
    names = set()
    for file, end, pattern in DECLARATIONS[language]:
        text = (ROOT / "core/sdk" / language / file).read_text()
        found = re.findall(pattern, text.split(end)[0] if end else text, re.M)
        assert found, file
        names.update(found)
    return names - INTERNAL


def is_python(code):
    """Formulas and JSON can be valid Python too, but have no statements like these."""
    try:
        tree = ast.parse(code)
    except SyntaxError:
        return bool(re.search(r"^ *(def |@?node\.\w+\()", code, re.M))
    return any(isinstance(part, (ast.FunctionDef, ast.Import, ast.For, ast.Attribute)) or
               isinstance(part, ast.Assign) and isinstance(part.value, ast.Dict) for part in ast.walk(tree))


def code_blocks(markdown):
    indented = [found[0] for found in re.finditer(r"(?<=\n\n)( {4,})\S.*\n(?:\1.*\n|\n+(?=\1))*", markdown)]
    fenced = re.findall(r"^ *```\w*\n(.*?)^ *```$", markdown, re.M | re.S)
    return [textwrap.dedent(code) for code in indented + fenced]


def batches_of_spans():
    """To save processes, the labs that have no inline code of their own are translated as one."""
    batches, plain = {}, []
    for lab, folder in LESSONS.items():
        if (folder / "snippets.md").exists() and "## Inline code" in (folder / "snippets.md").read_text():
            batches[lab] = spans_of(lab)
        else:
            plain.append(lab)
    return {**batches, plain[0]: sorted({span for lab in plain for span in spans_of(lab)})}


class Reference(unittest.TestCase):
    def test_it_has_every_public_name_and_no_other(self):
        for language in LANGUAGES:
            with self.subTest(language):
                page, names = guide("sdk", "--lang", language), public_names(language)
                self.assertGreater(len(names), 20)
                self.assertEqual(names - set(re.findall(r"\w+", page)), set())
                self.assertEqual(set(re.findall(USES[language], page)) - names, set())

    def test_a_group_has_all_six_languages_and_fits_80_columns(self):
        page = guide("sdk")
        for row in rows_of(page):
            self.assertTrue("Python" not in row or list(row) == ["Python", *TITLES.values()], row)
        self.assertEqual([line for line in page.splitlines() if line.startswith("    ") and len(line) > 80], [])

    def test_one_language_hides_the_others(self):
        page = guide("sdk", "--lang", "java")
        self.assertIn("\n\n    node.ids().size()\n\n", page)
        self.assertIn("- The bound and", page)
        for text in ("dlab_send", "`setTimeout`", "`dlab_handler`", "\n\n\n"):
            self.assertNotIn(text, page)


class Lessons(unittest.TestCase):
    def test_every_python_block_is_translated_and_current(self):
        for lab, folder in LESSONS.items():
            with self.subTest(lab):
                python = list(filter(is_python, code_blocks((folder / "guide.md").read_text())))
                blocks = [x for x in blocks_of(lab) if x["python"] in python or x != starter_block_of(lab)]
                self.assertCountEqual(python, [block["python"] for block in blocks], "update snippets.md")
                for language in TITLES if python else ():
                    shown = code_blocks(guide(lab, "--lang", language))
                    for block in blocks:
                        self.assertIn(block[language], shown)
                        self.assertEqual([line for line in block[language].splitlines() if len(line) > 73], [])
                        self.assertLessEqual(set(re.findall(USES[language], block[language])), public_names(language))

    def test_no_inline_code_stays_in_python(self):
        names = {language: public_names(language) for language in TITLES}
        left = [f"{lab}, {language}: {code}" for lab, batch in batches_of_spans().items()
                for language, spans in translate_spans(lab, batch).items() for span, code in spans.items()
                if not span.startswith("dlab") and "://" not in span and
                (re.search(f"{PYTHON}|{NOT_IN[language]}|`", code) or
                 not set(re.findall(USES[language], code)) <= names[language])]
        self.assertEqual("\n".join(left), "")

    def test_no_inline_code_becomes_a_comment_or_gains_an_index(self):
        for lab, batch in batches_of_spans().items():
            for spans in translate_spans(lab, batch).values():
                changed = [code for span, code in spans.items() if code != span and not span.endswith("[i]")]
                self.assertNotRegex("\n".join(changed), r"/\*|dlab_node\(d, i\)")

    def test_sizes_in_python_are_shown_only_in_python(self):
        self.assertIn("lines of Python", guide("shard", "--lang", "python"))
        self.assertIn("**Size.** A few lines of code.", guide("echo", "--lang", "c"))
        for lab, language in zip(LESSONS, itertools.cycle(TITLES)):
            with self.subTest(lab):
                self.assertNotRegex(guide(lab, "--lang", language), r"lines\s+of\s+Python|\n\n\n\*\*")

    def test_no_step_in_c_needs_python_or_a_closure(self):
        for lab in LESSONS:
            steps = " ".join(steps_of(guide(lab, "--lang", "c")).split())
            with self.subTest(lab):
                self.assertNotRegex(steps, r"closure|[Dd]efine [^.]* inside (its|the|`)|`(?!dlab )[^` ]*[a-z]\.\w+\(")


class Translation(unittest.TestCase):
    def check(self, source, expected, language="go", lab="broadcast"):
        self.assertEqual(translate(lab, source + "\n", [language])[language], expected + "\n")

    def test_arguments_are_translated_and_strings_are_not(self):
        self.check('`node.send(node.node_ids[f(a, b)], {"type": "node.now(), True"})`',
                   '`n.Send(n.IDs[f(a, b)], dlab.Body{"type": "node.now(), True"})`')
        self.check('`node.rpc(a, b,\n  c, 5)` `rpc` `node.node_ids`',
                   '`node.rpc(a, b, 5, c)` `rpc` `node.ids()`', "java")

    def test_other_code_is_kept(self):
        text = '`send` `config` `{"type": "a"}` `saved` `my.node.now()` `node.send(a` `node.x` `"`\n\n    node.now()'
        self.check(text, text)

    def test_a_sentence_about_python_is_kept(self):
        self.check("Call `save`. It is `node.save` in Python. Then `load` it.",
                   "Call `n.Save`. It is `node.save` in Python. Then `n.Load` it.")

    def test_an_aside_is_only_for_its_language(self):
        text = "A. (In Python, b\nc.) (In Go, d.)\n(In JavaScript, e.) (In short, f.) G."
        self.check(text, "A. (In Go, d.) (In short, f.) G.")
        self.check(text, "A. (In Python, b\nc.) (In short, f.) G.", "python")
        self.check("A. (In C, Java and\nGo, b.) (In C and Rust, c.) (In C, Go is d.)", "A. (In C, Java and\nGo, b.)")
        self.check(*["A. (In C, unclosed.\n\nB (c.)"] * 2)

    def test_a_block_keeps_its_place(self):
        python, go = (blocks_of("broadcast")[0][language] for language in ("python", "go"))
        for before, indent, after in ("1. A\n\n", "       ", "2. B"), ("```\n", "", "```"), ("> ```\n", "> ", "> ```"):
            self.check(*(before + textwrap.indent(code, indent) + after for code in (python, go)))
        self.check(f"    {python}    more()", f"    {python}    more()")


class Workspace(Case):
    def create(self, language):
        self.work = self.folder / language
        self.work.mkdir()
        self.dlab(f"new . --main-path --lang {language}")

    def test_its_language_is_the_default(self):
        self.create("go")
        self.assertIn("n.Send(name, dlab.Body{", self.dlab("guide chat"))
        self.assertIn("`n.IDs[0]`", self.dlab("hint cap primary-calm --level 3"))
        self.assertNotIn("isinstance", self.dlab("hint pbft phases-garbage --level 3"))
        self.assertIn("dlab_send(d, name, line);", self.dlab("guide chat --lang c"))
        self.assertNotIn("dlab_send", self.dlab("guide sdk"))
        self.assertIn("dlab_send", self.dlab("guide sdk --lang all"))
        self.assertIn("node.reply(msg, new AppendOk(true));", self.dlab("guide java"))
        self.assertIn("python, c, go", self.dlab("guide chat --lang cobol", status=2))
        self.assertIn("only for", self.dlab("guide chat --lang all", status=2))
        self.dlab("next queue")
        self.assertNotIn("Python", (self.work / "queue/main.go").read_text())

    def test_an_unknown_language_or_a_broken_file_leaves_python(self):
        self.create("c")
        for text in json.dumps({"language": "zig", "labs": {}}), "{":
            (self.work / "dlab.json").write_text(text)
            self.assertIn("node.send(name, {", self.dlab("guide chat"))

    def test_commonjs_gets_require(self):
        self.create("javascript-commonjs")
        self.assertIn('const { createHmac } = require("node:crypto");', self.dlab("guide pbft --full"))
        self.assertIn('const { createHmac } = require("node:crypto");', (self.work / "pbft/pbft.js").read_text())

    def test_starters_have_the_given_code_in_both_modes(self):
        given = {lab: starter_block_of(lab) for lab in LESSONS if starter_block_of(lab)}
        self.assertIn("raft", given)
        for language, mode in itertools.product(LANGUAGES, ("", "--challenge")):
            work = self.folder / (language + mode)
            self.dlab(f"new {work} --lang {language} {mode}", cwd=self.folder)
            for lab, block in given.items():
                starter = "".join(path.read_text() for path in work.glob(f"**/{lab}/**/*.*"))
                for line in block[language].splitlines():
                    self.assertIn(line.strip().removeprefix("import "), starter, (lab, language, mode))

    def test_an_older_sdk_copy_is_named(self):
        self.create("c")
        self.assertNotIn("SDK lacks", self.dlab("guide sdk"))
        sdk = self.work / "dlab.h"
        sdk.write_text(sdk.read_text().replace("dlab_wall", "other"))
        for page in "sdk", "clock-sync":
            self.assertIn("Your copy of the SDK lacks `dlab_wall`.", self.dlab(f"guide {page}"))
        self.assertNotIn("SDK lacks", self.dlab("guide chat") + self.dlab("guide sdk --lang go"))


if __name__ == "__main__":
    main()
