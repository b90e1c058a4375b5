import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from checks import SLOTS, Ledger, growth, key_of, value_of
from cluster import is_running

SIZE = 1000


class LedgerTest(unittest.TestCase):
    def setUp(self):
        self.file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "ledger"

    def ledger(self, lines):
        self.file.write_text(lines)
        return self.enterContext(Ledger(self.file))

    def is_permitted(self, ledger, number):
        return not ledger.check(key_of(1), number and value_of(number, SIZE), SIZE)

    def test_an_acknowledged_write_must_be_read(self):
        ledger = self.ledger(f"?1 +1 ?{1 + 2 * SLOTS} +{1 + 2 * SLOTS}")
        self.assertTrue(self.is_permitted(ledger, 1 + 2 * SLOTS))
        self.assertFalse(self.is_permitted(ledger, 1))
        self.assertFalse(self.is_permitted(ledger, None))

    def test_a_write_of_unknown_outcome_may_be_read_or_not(self):
        ledger = self.ledger(f"?1 +1 ?{1 + 2 * SLOTS}")
        self.assertTrue(self.is_permitted(ledger, 1))
        self.assertTrue(self.is_permitted(ledger, 1 + 2 * SLOTS))
        self.assertFalse(self.is_permitted(ledger, 1 + 3 * SLOTS))

    def test_a_deleted_value_must_not_return(self):
        self.assertIsNone(value_of(1 + SLOTS, SIZE))
        ledger = self.ledger(f"?1 +1 ?{1 + SLOTS} +{1 + SLOTS}")
        self.assertTrue(self.is_permitted(ledger, None))
        self.assertFalse(self.is_permitted(ledger, 1))

    def test_a_damaged_value_is_a_violation(self):
        self.assertTrue(self.ledger("?1 +1").check(key_of(1), value_of(1, SIZE) + b"0", SIZE))

    def test_a_later_run_continues_with_the_writes_of_an_earlier_one(self):
        first = self.ledger("")
        first.acknowledge(first.begin())
        first.begin()
        with Ledger(self.file) as second:
            self.assertEqual((second.acknowledged, second.begin()), ({1}, 3))

    def test_a_log_has_each_acknowledged_write_once_and_in_order(self):
        ledger = self.ledger("?1 +1 ?2 ?3 +3")
        for numbers in [1, 3], [1, 2, 3]:
            self.assertEqual(ledger.check_log(numbers), [])
        for numbers in [1, 2], [1, 1, 3], [3, 1], [1, 3, 4]:
            self.assertEqual(len(ledger.check_log(numbers)), 1, numbers)


class GrowthTest(unittest.TestCase):
    def grows(self, value_at):
        return growth([(minute, value_at(minute)) for minute in range(91)], 20) is not None

    def test_a_leak_is_found_also_below_a_sawtooth(self):
        self.assertTrue(self.grows(lambda minute: minute))
        self.assertTrue(self.grows(lambda minute: minute + 30 * (minute % 10)))

    def test_warming_up_a_step_and_a_peak_are_no_leak(self):
        self.assertFalse(self.grows(lambda minute: 10 * min(minute, 20)))
        self.assertFalse(self.grows(lambda minute: 100 * (minute > 60)))
        self.assertFalse(self.grows(lambda minute: minute * (minute % 10 == 0)))


class ProcessTest(unittest.TestCase):
    def test_it_runs_throughout_its_start_and_until_it_exits(self):
        with subprocess.Popen(["env"] * 200 + ["cat"], stdin=subprocess.PIPE) as process:
            self.assertTrue(all(is_running(process.pid) for _ in range(5000)))
            process.stdin.close()
            os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
            self.assertFalse(is_running(process.pid))
        self.assertFalse(is_running(process.pid))
