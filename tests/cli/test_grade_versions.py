#!/usr/bin/env python3
"""Code that fails only with the grader's version of a compiler or runtime is not graded. A mistake still earns 0."""
import functools
import json
import re
import shutil
import subprocess

from class_fixtures import GradingTest
from harness import main

OLD_GCC = "/usr/bin/gcc"
MAKEFILE = "bin/echo: echo.c\n\tmkdir -p bin\n\t$(CC) $(CFLAGS) -o $@ echo.c\n"


@functools.cache
def version_of(compiler):
    return int(subprocess.check_output([compiler, "-dumpversion"]).split(b".")[0]) if shutil.which(compiler) else 0


def commands(*words, **more):
    return {"dlab.json": json.dumps({"labs": {"echo": {"run": words, **more}}})}


def in_c(body, before="", flags="", build=("make", "-s")):
    return {**commands("bin/echo", build=build), "Makefile": f"CFLAGS = {flags}\n{MAKEFILE}",
            "echo.c": f"{before}\nint main(void)\n{{\n\t{body}\n}}\n"}


def build_printing(text):
    return {**commands("bin/echo", build=["sh", "-c", "cat output; exit 1"]), "output": text + "\n"}


def node_printing(text):
    return {**commands("sh", "-c", "cat output >&2; exit 1"), "output": text + "\n"}


class Versions(GradingTest):
    def expect(self, tool, mistakes, ungraded):
        self.put({"class": {**mistakes, **ungraded}})
        said = self.grade("class", status=3 if ungraded else 0)
        for name in ungraded:
            self.assertRegex(said, f"  {name}: .*a correction, or another version of {re.escape(tool)} than")
            self.assertNotIn("score", json.loads(self.output(f"students/{name}/results.json")))
        for name in mistakes:
            self.assertEqual(json.loads(self.output(f"students/{name}/results.json")).get("score"), 0, said)
        return said

    def test_c23_under_gcc_12(self):
        if not 0 < version_of(OLD_GCC) < 13:
            self.skipTest(f"{OLD_GCC} is not GCC 12 or older")
        self.put_program("cc", f'exec {OLD_GCC} "$@"')
        self.box = "none"
        said = self.expect("GCC", {
            "semicolon": in_c("return 0"), "misspelled": in_c("mian();"),
            "both": in_c("int *p = nullptr;\n\treturn *p"),
            "mistake-first": in_c("return x;\n\tconstexpr int n = 1;"),
        }, {
            "nullptr": in_c("int *p = nullptr;"), "bool": in_c("bool b = true;"),
            "auto": in_c('auto s = "a";\n\treturn *s;'), "assertion": in_c("static_assert(1);"),
            "constexpr": in_c("", "constexpr int N = 2;\nint table[N];"), "enum": in_c("", "enum e : char { A };"),
            "embed": in_c("", 'char text[] = {\n#embed "Makefile"\n};'), "option": in_c("", flags="-std=c23"),
            "header": in_c("", "#include <stdckdint.h>"),
            "warned": in_c('int unused = *"Error: x.c: error: ";\n\tbool b;', flags="-Wall"),
        })
        self.assertIn(f"GCC than {version_of(OLD_GCC)} ", said)
        self.assertIn("expected", self.output("students/semicolon/results.json"))

    def test_a_build_that_names_its_compiler(self):
        if not 0 < version_of(OLD_GCC) < 13:
            self.skipTest(f"{OLD_GCC} is not GCC 12 or older")
        build = (OLD_GCC, "echo.c")
        self.expect("GCC", {"mistake": in_c("return 0", build=build)},
                    {"assertion": in_c("static_assert(1);", build=build)})

    def test_older_c_under_gcc_16(self):
        self.expect("GCC", {
            "semicolon": in_c("constexpr int n = 1 return n;"), "misspelled": in_c("mian();"),
            "both": in_c("malloc(1);\n\treturn x;"), "own-standard": in_c("int *p = nullptr;", flags="-std=c11"),
            "werror": in_c("int unused;", flags="-Wall -Werror"),
        }, {
            "include": in_c('puts("a");'), "pointer": in_c("long n;\n\tint *p = &n;"),
            "own-bool": in_c("", "typedef enum { false, true } bool;"),
            "prototype": in_c("f(1);", "int f();\nint f(int x) { return x; }"),
        })

    def test_go(self):
        def failing(error):
            return build_printing(f"# dlab/echo\necho/main.go:9:2: {error}\nnote: module requires Go 1.22")
        self.expect("Go", {
            "undefined": failing("undefined: minimum"), "standard": failing("undefined: atomic.Int46"),
            "syntax": failing("syntax error: unexpected newline\necho/main.go:10:2: undefined: min"),
        }, {
            "builtin": failing("undefined: min"), "library": failing("undefined: atomic.Int64"),
            "range": failing("cannot range over 10 (untyped int constant)"),
            "method": failing("wg.Go undefined (type sync.WaitGroup has no field or method Go)"),
            "package": failing("package slices is not in GOROOT (/usr/lib/go/src/slices)"),
            "module": build_printing("go: go.mod requires go >= 1.26 (running go 1.22.2; GOTOOLCHAIN=local)"),
            "option": build_printing("flag provided but not defined: -buildvcs"),
        })

    def test_the_installed_version_decides(self):
        error = ("Main.java:9: error: cannot find symbol\n    log.getLast();\n       ^\n  symbol:   method getLast()\n"
                 "  location: variable log of type List<Entry>\n1 error")
        self.box = "none"
        self.put_program("java", "echo 'openjdk version \"17.0.15\" 2025-04-15' >&2")
        self.expect("Java", {"typo": build_printing(error.replace("getLast", "getLats"))},
                    {"newer": build_printing(error)})
        shutil.rmtree(self.folder / "grades")
        self.put_program("java", "echo 'openjdk version \"21\" 2023-09-19' >&2")
        self.expect("Java", {"newer": build_printing(error)}, {})

    def test_rust(self):
        self.expect("Rust", {"types": build_printing("error[E0308]: mismatched types\n --> main.rs:2:5")}, {
            "unstable": build_printing("warning: unused import\n\nerror[E0658]: `let...else` statements are unstable"),
            "edition": build_printing("error: failed to parse manifest\n\nCaused by:\n"
                                      "  feature `edition2024` is required"),
        })

    def test_node(self):
        self.box = "none"
        self.put_program("node", "echo v18.19.0")
        self.expect("Node.js", {"syntax": node_printing("SyntaxError: Unexpected token ')'"),
                                "typo": node_printing("TypeError: log.toSroted is not a function")},
                    {"method": node_printing("TypeError: log.toSorted is not a function"),
                     "global": node_printing("TypeError: Promise.withResolvers is not a function"),
                     "typescript": node_printing('TypeError [ERR_UNKNOWN_FILE_EXTENSION]: Unknown file extension')})

    def test_python(self):
        if subprocess.run(["python3", "-c", 'f"{"a"}"'], env=self.env, capture_output=True).returncode == 0:
            self.skipTest("this Python has the f-strings of 3.12")
        self.box = "none"
        self.expect("Python", {"syntax": {"echo.py": "def f(:\n"}},
                    {"quotes": {"echo.py": 'd = {}\nf"{d["a"]}"\n'}, "generic": {"echo.py": "def f[T](x: T): ...\n"}})


if __name__ == "__main__":
    main()
