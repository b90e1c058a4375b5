"""Checks the history of a fault run. Each function returns its violations."""
from collections import Counter, namedtuple

# defect is empty for a healthy release.
Release = namedtuple("Release", "version defect state")
# version is that of the instance that responded; empty if the gateway itself did, or nothing did.
Request = namedtuple("Request", "time status version")
# A process reports that it is alive until it ends.
Process = namedtuple("Process", "run pid first last")
Run = namedtuple("Run", "id due state message")


def releases(all_releases):
    return [f"{each} has the wrong outcome" for each in all_releases if each.state != ("failed" if each.defect else "succeeded")]


def requests(all_requests, all_releases):
    """A request may fail only at an instance of an erroring release."""
    erroring = {each.version for each in all_releases if each.defect == "errors"}
    failed = [f"{each} has failed" for each in all_requests if each.status != 200 and each.version not in erroring]
    return failed + ([] if any(each.status == 200 for each in all_requests) else ["no request has succeeded"])


def exclusive(processes):
    """No run has two processes, and no two processes overlap."""
    ordered = sorted(processes, key=lambda each: each.first)
    twice = [f"{run} was started twice" for run, count in Counter(each.run for each in processes).items() if count > 1]
    overlaps = [f"{one} overlaps with {other}" for one, other in zip(ordered, ordered[1:]) if other.first <= one.last]
    return twice + overlaps + ([] if processes else ["nothing has run"])


def schedule(runs, processes, interval):
    """Each time of the schedule has one run, or is among those that a missed run reports. A run has a process if its state says so."""
    times = Counter()
    for run in runs:
        missed = int(run.message.split(" start ")[1].split()[0]) if "scheduled run" in run.message else 1
        times.update(run.due + i * interval for i in range(missed))
    started = {each.run for each in processes}
    return (
        [f"the time {time} has {times[time]} runs" for time in range(min(times), max(times) + 1, interval) if times[time] != 1]
        + [f"{run} has no process" for run in runs if run.state == "succeeded" and run.id not in started]
        + [f"{run} has a process" for run in runs if run.state in ("missed", "skipped") and run.id in started]
    )
