"""`dlab grade --push` counts a score as sent only if Canvas's reply confirms it."""
import time

from class_fixtures import GradingTest, canvas_submission, confirm, mock_canvas, unbuildable, zipped
from harness import main

LOGIN_PAGE = "<!DOCTYPE html><title>Log in</title><form></form>"


class Push(GradingTest):
    def hand_in(self, *users):
        """Grades a Canvas download in which everyone has 0 points."""
        self.put({"class": {f"s_{i}_{i}_lab.zip": zipped(unbuildable()) for i in users}})
        self.grade("class")

    def push(self, url, status):
        return self.grade("--merge", "grades", "--push", url, status=status)

    def test_a_reply_that_is_not_a_submission_stops_the_push(self):
        self.hand_in(1, 2, 3)
        replies = [(200, LOGIN_PAGE), (200, ""), (200, {"id": 2, "name": "Lab"}), (200, [1]), (204, ""),
                   (301, ""), (302, LOGIN_PAGE), (307, "")]
        for reply in replies:
            requests = []
            with self.subTest(reply), mock_canvas("1", "2", "3", requests=requests, answer=lambda user, score: (
                    confirm(user, score) if user == "1" else reply)) as (url, _):
                said = self.push(url, 3)
                self.assertIn("1 score sent", said)
                self.assertRegex(said, "redirects to http://127.0.0.1:.*/login" if reply[0] > 300 else "login page")
                self.assertEqual({path.rsplit("/")[-1] for path, _ in requests}, {"1", "2"})

    def test_one_students_error_does_not_stop_the_others(self):
        replies = {"2": (500, {"errors": [{"message": "An error occurred.\x1b[2J"}]}), "4": (None, ""),
                   "5": (400, {"errors": {"base": [{"message": "grading period is closed"}]}})}
        self.hand_in(1, 2, 3, 4, 5, 6)
        with mock_canvas(*"123456", answer=lambda user, score: replies.get(user) or confirm(user, score)) as (url, _):
            said = self.push(url, 3)
        self.assertRegex(said, r'(?s)3 scores sent.*s_2 was not confirmed.*HTTP 500.*Canvas says: "An error occurred'
                               r'.*s_4 was not confirmed.*s_5 was rejected.*Canvas says: "grading period is closed"')
        self.assertNotIn("\x1b", said)

    def test_retry_after_is_followed_and_a_stop_lists_who_was_not_sent(self):
        times = []

        def answer(user, score):
            times.append(time.monotonic())
            wait = 3600 if user == "2" else 2 if len(times) == 1 else 0
            return (429, "Rate Limit Exceeded", ("Retry-After", str(wait))) if wait else confirm(user, score)
        self.put({"class/s_4_4_lab.zip": "damaged"})
        self.put({"class": {f"s_{i}_{i}_lab.zip": zipped(unbuildable()) for i in (1, 2, 3)}})
        with mock_canvas(*"1234", answer=answer) as (url, _):
            said = self.grade("class", "--push", url, status=3)
        self.assertEqual(len(times), 3)
        self.assertGreaterEqual(times[1] - times[0], 2)
        for text in ("1 score sent", "Not graded:\n  s_4: ", "the error below: s_2, s_3\n",
                     'try again in 3600 s. Canvas says: "Rate Limit Exceeded"'):
            self.assertIn(text, said)

    def test_a_login_page_sends_nothing(self):
        self.hand_in(1)
        with mock_canvas("1", answer=lambda user, score: (200, LOGIN_PAGE)) as (url, _):
            self.assertNotRegex(self.push(url, 3), "scores? sent")

    def test_another_score_or_student_is_not_a_confirmation(self):
        replies = {"1": canvas_submission("1", 0.01), "2": canvas_submission("99", 0),
                   "3": {**canvas_submission("3", 0), "score": None, "entered_score": None},
                   "4": canvas_submission("4", 5, deducted=5), "5": canvas_submission("5", 0)}
        self.hand_in(*replies)
        with mock_canvas(*replies, answer=lambda user, score: (200, replies[user])) as (url, _):
            said = self.push(url, 3)
        for text in ("1 score sent", "did not confirm 4 of 5",
                     "s_1 was not confirmed: 0 was sent, but Canvas shows 0.01",
                     "s_2 was not confirmed: Canvas answered for another student",
                     "s_3 was not confirmed: Canvas shows no score",
                     "s_4 was not confirmed: 0 was sent, but Canvas shows 5"):
            self.assertIn(text, said)

    def score_points(self, **points):
        """Gives each submission these points of 100, without running a node."""
        self.query("grades", "UPDATE grades SET points = 0")
        for who, score in points.items():
            self.query("grades", f"UPDATE grades SET points = {score} WHERE who = '{who}' AND test = 'one'")

    def test_late_policies_rounding_and_groups_still_confirm(self):
        partner = canvas_submission("99", 66.67)
        replies = {"1": {**canvas_submission("1", 66.67, deducted=3.33), "score": 63.3366, "entered_score": 66.6666},
                   "2": {"user_id": "2", "score": 56.67, "points_deducted": 10},
                   "3": {**partner, "all_submissions": [partner, canvas_submission("3", 66.67)]}}
        self.hand_in(*replies)
        self.score_points(s_1=66.666, s_2=66.666, s_3=66.666)
        requests = []
        with mock_canvas(*replies, answer=lambda user, score: (200, replies[user]), requests=requests) as (url, _):
            said = self.push(url, 0)
        self.assertRegex(said, "3 scores sent.*\nCanvas's late policy deducted points from 2 of them")
        self.assertEqual(requests[-1][1],
                         {"submission[posted_grade]": ["66.67"], "prefer_points_over_scheme": ["true"]})

    def test_a_score_that_a_group_member_overwrites_is_not_sent(self):
        def as_group(user, score):
            members = [canvas_submission(member, score) for member in "12"]
            return 200, {**members[0], "all_submissions": members}
        self.hand_in(1, 2)
        with mock_canvas("1", "2", answer=as_group) as (url, _):
            self.assertIn("2 scores sent", self.push(url, 0))
            self.score_points(s_1=50)
            self.assertRegex(self.push(url, 3), "(?s)1 score sent.*s_1 was overwritten by that of s_2")

    def test_white_space_around_the_token_and_the_url(self):
        self.hand_in(1)
        for token in "secret\n", "secret\r\n", " secret\t":
            self.env["CANVAS_TOKEN"] = token
            with mock_canvas("1") as (url, pushed):
                self.push(f" {url}\r\n", 0)
            self.assertEqual(pushed, {"1": "0"})

    def test_values_that_would_break_a_request_are_refused_before_grading(self):
        self.put({"class/sa": unbuildable()})
        requests = []
        with mock_canvas(requests=requests) as (url, _):
            for bad in url + "?module_item_id=5", url + "#top", url + "\nx", url + " x", url.replace("http", "ftp"), \
                    url.removeprefix("http://"):
                self.assertIn("--push: the URL must", self.grade("class", "--push", bad, status=2))
            for token in "secret\nX-Other: 1", "Bearer secret", "secret\u200b", "\n":
                self.env["CANVAS_TOKEN"] = token
                said = self.grade("class", "--push", url, status=2)
                self.assertIn("CANVAS_TOKEN", said)
                self.assertNotIn("secret", said)
        self.assertEqual((requests, (self.folder / "grades").exists()), ([], False))

    def test_an_id_stays_one_segment_of_the_path(self):
        self.put({"class/a b?c#d%2F\r\nx": unbuildable(), "anonymous/anon_.._5_lab.zip": zipped(unbuildable())})
        requests = []
        with mock_canvas("sis_login_id:a b?c#d%2F\r\nx", requests=requests) as (url, _):
            self.grade("class", "--push", url)
            self.assertIn("was not sent", self.grade("anonymous", "--push", url, "--out", "other", status=3))
        self.assertEqual({path.split("/2/")[1] for path, _ in requests},
                         {"submissions/sis_login_id:a%20b%3Fc%23d%252F%0D%0Ax"})


if __name__ == "__main__":
    main()
