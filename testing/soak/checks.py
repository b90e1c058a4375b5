"""The decisions of the soak run: whether a value that was read is permitted, and whether a resource grows."""
import random

SLOTS = 601
KEEP_EVERY = 50
DELETE_EVERY = 7

WARM_UP_MINUTES = 15
# A shorter time cannot tell a leak from a cache that fills, or from a log between two truncations.
JUDGED_MINUTES = 45


def key_of(number):
    """Most writes reuse a slot, so that the amount of data stays nearly constant. The others are never overwritten."""
    return f"kept-{number}" if number % KEEP_EVERY == 0 else f"slot-{number % SLOTS}"


def value_of(number, size_max):
    """None stands for a delete."""
    if number % DELETE_EVERY == 0 and number % KEEP_EVERY != 0:
        return None
    source = random.Random(number)
    return f"{number}:{source.randbytes(int(size_max * source.random() ** 3) // 2).hex()}".encode()


class Ledger:
    """The numbered writes of one workload. Its file has a line `?N` before each write, and `+N` once that is acknowledged."""

    def __init__(self, file):
        self.last = 0
        self.acknowledged = set()
        # For each key: the last acknowledged write, or None, followed by the later writes whose outcome is unknown.
        self.candidates = {}
        for line in file.read_text().split() if file.exists() else []:
            self._apply(line)
        self._file = file.open("a", buffering=1)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._file.close()

    def begin(self):
        self._record(f"?{self.last + 1}")
        return self.last

    def acknowledge(self, number):
        self._record(f"+{number}")

    def check(self, key, value, size_max):
        """Returns the violations of a read, during which no write of this key was running."""
        candidates = self.candidates.get(key, [None])
        if value in [number and value_of(number, size_max) for number in candidates]:
            return []
        return [f"{key} has {value and value[:20]!r}, but its last acknowledged write and the later ones are {candidates}"]

    def check_log(self, numbers):
        """Returns the violations of a log, to which each write was sent once."""
        wrong = {
            "missing": self.acknowledged - set(numbers),
            "never sent": {number for number in numbers if not 0 < number <= self.last},
            "repeated or out of order": {later for earlier, later in zip(numbers, numbers[1:]) if later <= earlier},
        }
        return [f"{len(found)} are {what}, such as {sorted(found)[:5]}" for what, found in wrong.items() if found]

    def _record(self, line):
        print(line, file=self._file)
        self._apply(line)

    def _apply(self, line):
        number = int(line[1:])
        if line[0] == "?":
            self.last = number
            self.candidates.setdefault(key_of(number), [None]).append(number)
        else:
            self.acknowledged.add(number)
            self.candidates[key_of(number)] = [number]


def is_long_enough(minutes):
    return minutes >= WARM_UP_MINUTES + JUDGED_MINUTES


def growth(samples, tolerance):
    """Takes the (minute, value) of one process. Returns the lowest value of each third of its time, if those keep rising.

    The lowest values ignore what a fault or a backup needs for a while, and a single step is no trend.
    """
    third = (samples[-1][0] - WARM_UP_MINUTES) / 3
    floors = []
    for start in (WARM_UP_MINUTES + third * index for index in range(3)):
        floors.append(min(value for minute, value in samples if start <= minute <= start + third))
    first, second, last = floors
    return floors if last - first > tolerance and min(second - first, last - second) > tolerance / 4 else None
