import unittest

import checker
from checker import Process, Release, Request, Run


class WrongHistories(unittest.TestCase):
    def test_a_bad_release_that_stays_and_a_healthy_one_that_does_not(self):
        self.assertEqual(2, len(checker.releases([Release("1", "crash", "succeeded"), Release("2", "", "failed")])))

    def test_a_request_that_fails_without_an_erroring_release(self):
        history = [Request(1, 200, "1"), Request(2, 500, "2"),  Request(9, 502, "")]
        self.assertEqual([f"{history[2]} has failed"], checker.requests(history, [Release("2", "errors", "failed")]))

    def test_a_run_that_starts_twice_and_runs_that_overlap(self):
        self.assertTrue(checker.exclusive([Process("a-1", 1, 0, 1), Process("a-1", 2, 5, 6)]))
        self.assertTrue(checker.exclusive([Process("a-1", 1, 0, 3), Process("a-2", 2, 2, 6)]))
        self.assertTrue(checker.exclusive([]))

    def test_a_time_with_two_runs_or_none(self):
        missed = Run("a-2", 10, "missed", "the cluster could not start 2 scheduled runs from this time on")
        self.assertFalse(checker.schedule([Run("a-1", 0, "lost", ""), missed, Run("a-3", 30, "lost", "")], [], 10))
        self.assertTrue(checker.schedule([missed, Run("a-3", 20, "lost", "")], [], 10))
        self.assertTrue(checker.schedule([missed, Run("a-3", 40, "lost", "")], [], 10))
