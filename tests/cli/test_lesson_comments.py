#!/usr/bin/env python3
"""An instructor's lessons reach students without their HTML comments, whatever their encoding and line ends."""
import subprocess

from course_fixtures import ONE_TEST, OWN_LAB, CourseGradingTest, course, own_lab
from harness import DLAB, main

LESSON = """<!-- ZEBRA first -->

# echo

One <!-- ZEBRA ` inline -->sentence
<!-- ZEBRA between -->
goes on, with `<!-- code -->`.

<!--
## Part 9, ZEBRA: next year

```
![ZEBRA](figures/exam.svg)
-->
## Part 1, answer: replies

    <!-- ZEBRA indented -->
```html
<!-- example -->
```
<!-- ZEBRA is never closed
"""


class Comments(CourseGradingTest):
    stderr = None

    def test_comments_stay_with_the_instructor(self):
        lab = {name: text + b"\n<!-- ZEBRA -->\n" * name.endswith(".md") for name, text in own_lab().items()}
        self.put({"course": {**course(ONE_TEST + OWN_LAB), **lab, "lessons/figures/exam.svg": "<svg>ZEBRA</svg>"}})
        for encoding, end in ("utf-8", "\n"), ("utf-16", "\r\n"), ("utf-8-sig", "\r"):
            self.put({"course/lessons/echo.md": LESSON.replace("\n", end).encode(encoding)})
            self.dlab("new", f"public/{encoding}", "--course", "course")
            lesson = self.dlab("guide", "echo", "--raw", cwd=f"public/{encoding}")
            self.assertTrue(lesson.startswith("# echo\n"), lesson)
            for kept in "One sentence\ngoes on, with `<!-- code -->`.", "\n## Part 1, answer", "\n<!-- example -->\n":
                self.assertIn(kept, lesson)
        self.dlab("site", "public/site", "--course", "course", "--no-demos")
        self.assertIn("One sentence", self.all_text("public/site"))
        self.assertFalse("ZEBRA" in self.all_text("public"))

    def test_a_nul_does_not_cut_a_lesson_short_silently(self):
        self.put({"course": {**course(ONE_TEST), "lessons/echo.md": "# echo\n\0\nThe rest.\n"}})
        done = subprocess.run([DLAB, "course", "check", self.folder / "course"], capture_output=True)
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"echo.md contains a NUL", done.stdout + done.stderr)


if __name__ == "__main__":
    main()
