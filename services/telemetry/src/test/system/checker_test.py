import unittest

from checker import violations


class CheckerTest(unittest.TestCase):
    def test_an_unknown_outcome_may_be_stored_or_not(self):
        self.assertEqual(violations({"a": 200, "b": None, "c": None, "d": 429}, {"a": 5, "b": 5}, 5), [])

    def test_lost_repeated_partial_refused_and_invented_records_are_found(self):
        for stored in [{}, {"a": 10}, {"a": 5, "b": 3}, {"a": 5, "c": 5}, {"a": 5, "x": 5}]:
            self.assertEqual(len(violations({"a": 200, "b": None, "c": 429}, stored, 5)), 1, stored)

    def test_a_run_without_an_acknowledgement_fails(self):
        self.assertTrue(violations({"a": None}, {}, 5))
