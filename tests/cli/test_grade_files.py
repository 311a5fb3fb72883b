#!/usr/bin/env python3
"""`dlab grade` reads worksheets, times and metadata as platforms and spreadsheets save them."""
import csv
import io

from class_fixtures import below, zipped
from course_fixtures import ONE_TEST, CourseGradingTest, course, work
from harness import main

# The headings, the word before a participant's number, and the form of a time in March 2049.
LANGUAGES = {
    "de": ("ID|Vollständiger Name|E-Mail-Adresse|Status|Zuletzt geändert (Abgabe)|Zuletzt geändert (Bewertung)",
           "Teilnehmer/in", "Montag, {}. März 2049, 13:05"),
    "fr": ("Identifiant|Nom complet|Adresse de courriel|Statut|Dernière modification (travail remis)|"
           "Dernière modification (note)", "Participant", "lundi {} mars 2049, 13:05"),
    "es": ("Identificador|Nombre completo|Dirección de correo|Estado|Última modificación (entrega)|"
           "Última modificación (calificación)", "Participante ", "lunes, {} de marzo de 2049, 13:05"),
    "it": ("Identificativo|Nome|Indirizzo email|Stato|Ultima modifica (consegna)|Ultima modifica (valutazione)",
           "Partecipante", "lunedì, {} marzo 2049, 13:05"),
    "pt": ("Identificador|Nome completo|E-mail|Estado|Última atualização (submissão)|Última atualização (avaliação)",
           "Participante", "segunda-feira, {} de março de 2049 às 13:05"),
    "nl": ("Identificatie|Volledige naam|E-mailadres|Status|Laatst gewijzigd (inzending)|"
           "Laatst gewijzigd (beoordeling)", "Deelnemer", "maandag, {} maart 2049, 13:05"),
}
DELAYS = {"de": "2 Tage 12 Stunden", "fr": "2 jours 12 heures", "es": "2 días 12 horas", "it": "2 giorni 12 ore",
          "pt": "2 dias 12 horas", "nl": "2 dagen 12 uren"}


def sheet(headings, *rows):
    text = io.StringIO()
    csv.writer(text).writerows([headings.split("|"), *rows])
    return text.getvalue()


class FileTest(CourseGradingTest):
    def setUp(self):
        super().setUp()
        self.put({"course": course(ONE_TEST)})


class Moodle(FileTest):
    def with_sheet(self, headings, *rows, status=0):
        self.put({"class": {f"Student {n}_{n}_assignsubmission_file": work() for n in range(1, len(rows) + 1)},
                  "sheet.csv": sheet(headings, *rows)})
        return self.by_course("class", "--roster", "sheet.csv", status=status)

    def uploaded(self):
        return [row[-1] for row in self.table("moodle-worksheet.csv")[1:]]

    def test_other_languages(self):
        for language, (headings, participant, time) in LANGUAGES.items():
            with self.subTest(language):
                email = "a@example.org"
                said = self.with_sheet(headings, [participant + "1", "Student 1", email, f"OK - {DELAYS[language]}",
                                                  time.format(15), time.format(22)])
                self.assertNotIn("ignored", said)
                self.assertEqual(self.table("moodle-worksheet.csv")[1],
                                 ["Participant 1", "Student 1", "2049-03-22 13:05", "64"])
                self.assertEqual(self.table("moodle.csv")[1][1], email)

    def test_extensions_overrides_and_drafts(self):
        due, later, cutoff = (f"Friday, {day} March 2049, 11:59 PM" for day in (12, 19, 26))
        done, last = "Submitted for grading", "Friday, 19 March 2049, 9:05 AM"
        rows = [(f"{done} - 6 days 8 hours late", due, later, last),
                (f"{done} - Graded - Extension granted until: {later}", due, later, last),
                (done, later, "", last),
                (done, due, cutoff, last),
                ("Draft (not submitted)", due, later, "3/12/2049 9:05"),
                ("Zur Bewertung abgegeben - Verlängertes Abgabeende bis: Mittwoch, 17. März 2049, 23:59", due, later,
                 "3/19/2049 9:05")]
        said = self.with_sheet("Identifier|Full name|Status|Due date|Cut-off date|Last modified (submission)",
                               *([f"Participant {n}", f"Student {n}", *row] for n, row in enumerate(rows, 1)))
        self.assertEqual(self.uploaded(), ["0", "80", "80", "32", "80", "72"])
        self.assertEqual(["Student 5" in line for line in said.splitlines() if "draft" in line], [True])
        self.assertNotIn("ignored", said)

    def test_the_advice_on_the_maximum_fits_a_course(self):
        said = self.with_sheet("Identifier|Full name|Maximum grade", ["Participant 1", "Student 1", "100.00"], status=3)
        self.assertRegex(said, "maximum grade of 100, .* `points:` in course.txt")

    def test_nothing_is_ignored_silently(self):
        said = self.with_sheet("Identifier|Full name|Status|Last modified (submission)|Deadline",
                               ["Participant 1", "Student 1", "Extension granted until: soon", "2049-03-15 09:00", "x",
                                "y"], status=3)
        self.assertIn('sheet.csv: ignored the columns "Deadline", 6 (no heading)', said)
        self.assertIn('Held back: Student 1_1 (the extension "Extension granted until: soon"', said)


class Spreadsheets(FileTest):
    def with_times(self, text, **options):
        self.put({"class": {"a": work(), "b": work()}, "times.csv": text})
        return self.by_course("class", "--times", "times.csv", **options)

    def test_one_date_settles_the_order_of_the_others(self):
        for late, score in ("3/15/2049 08:15", 80), ("15/3/2049 08:15", 0):
            self.with_times(f"student,submitted\na,3/4/2049 10:00\nb,{late}\n")
            self.assertEqual(self.scores(), {"a": score, "b": 64})

    def test_an_ambiguous_date_is_refused(self):
        self.assertRegex(self.with_times("student,submitted\na,3/4/2049 10:00\n", status=2),
                         "row 2: .*the day could be 3 or 4")

    def test_formatted_ids_and_a_capitalized_assignment(self):
        self.put({"class": {"20270001": work(), "17": work()},
                  "times.csv": 'student,days,assignment\n"20,270,001",2,Warm-up\n17.0,3,\n'})
        self.by_course("class", "--times", "times.csv")
        self.assertEqual(self.scores(), {"20270001": 72, "17": 64})

    def test_a_title_decimals_and_a_misspelled_column(self):
        text = "Late work\r\rStudent;Days;Assigment\ra;2.0;raft\rb;3,00;\r;;\r"
        self.assertIn('"Assigment" is unknown; did you mean "assignment"', self.with_times(text, status=2))
        said = self.with_times(text.replace("Assigment", "Note"))
        self.assertEqual(self.scores(), {"a": 72, "b": 64})
        self.assertIn('times.csv: ignored the column "Note"', said)


class Downloads(FileTest):
    def test_any_yaml(self):
        metadata = """# A comment
submission_1:
  :history:
  - :created_at: &1 2049-03-15 12:00:00.000000000 Z
    :submitters: &2
    - :name: Student
        A
      :sid: ~
      :email: "a\\x40example.org" # escaped
  :submitters: *2
  :created_at: *1
"submission_2": {"submitters": [{"name": "B", "email": "b@example.org"}], "created_at": "2049-03-14T12:00:00Z"}
"""
        self.put({"export": {"submission_1": work(), "submission_2": work(),
                             "submission_metadata.yml": metadata.replace("\n", "\r\n").encode("utf-16")}})
        self.by_course("export")
        self.assertEqual(self.scores(), {"Student A": 64, "B": 72})
        self.assertIn("a@example.org", self.output("moodle.csv"))
        for text, error in ((metadata.replace("*1", "*9"), "line 11 is not valid YAML"), ("", "lists no submissions"),
                            ("submission_1:\n", "has no list of submitters")):
            self.put({"export/submission_metadata.yml": text})
            self.assertIn(error, self.by_course("export", status=2))

    def test_classroom_50(self):
        self.put({"class.zip": zipped(below("ds-warm-up_submissions_2049_03_13_T_09_00_00/ds-warm-up-s-a", work())),
                  "roster.csv": "username,first_name,last_name,email,section,github_id\n"
                                "s-a,Student,A,a@example.org,,1\n"})
        self.assertIn("1 submission from Classroom 50", self.by_course("class.zip", "--roster", "roster.csv"))
        self.assertEqual(self.table("moodle.csv")[1][1:], ["a@example.org", "80"])


if __name__ == "__main__":
    main()
