"""One run on the soak cluster, in the machines' folder: soak.py MINUTES COMMIT [PAGE]. The page gets a row with the result."""
import itertools
import json
import logging
import random
import re
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import checks
import cluster
import resources
import workloads
from cluster import NODES, Failure, on

PROGRESS_SECONDS = 180
QUIET_SECONDS = 15
RECONNECT_EVERY = 100
ALARMING = re.compile(r"failed unexpectedly|Malformed|OutOfMemoryError|differed from the others")

findings, steps = [], []
stopping = threading.Event()


def say(text):
    print(time.strftime("%X"), text, flush=True)


def report(finding):
    findings.append(finding)
    say(f"FINDING: {finding}")


def generate_load(workload):
    while not stopping.wait(workload.pause):
        try:
            workload.attempt(workload.operate)
            workload.done += 1
            if workload.done % RECONNECT_EVERY == 0:
                workload.disconnect()
        except workloads.Violation as violation:
            report(f"{workload.name}: {violation}")
        except Exception as error:
            workload.failed += 1
            logging.error("%s: %r", workload.name, error)


def await_progress(load):
    before, deadline = {each: each.done for each in load}, time.monotonic() + PROGRESS_SECONDS
    # The first operation may have begun earlier.
    while stuck := [each.name for each in load if each.done < before[each] + 2]:
        if time.monotonic() > deadline:
            raise Failure(f"the status is healthy, but {', '.join(stuck)} made no progress for {PROGRESS_SECONDS} s")
        time.sleep(1)


def perform(step, node, load):
    """A step that fails is a finding. The run continues as long as the cluster recovers."""
    began, failed = time.monotonic(), {each: each.failed for each in load}
    say(f"{step.__name__} {node}")
    steps.append(step)
    detail = None
    try:
        detail = step(node)
    except Failure as failure:
        report(f"{step.__name__}: {failure}")
    for each in NODES:
        if not cluster.pid_of(each) or cluster.has_crashed(each):
            report(f"{each} has exited during {step.__name__}")
            on(each, "systemctl reset-failed meridian; systemctl start meridian")
    cluster.await_health()
    await_progress(load)
    errors = ", ".join(f"{each.name} {each.failed - failed[each]}" for each in load if each.failed > failed[each])
    say(f"  {detail + ': ' if detail else ''}healthy after {time.monotonic() - began:.0f} s; failed operations: {errors or 'none'}")


def schedule(observed):
    """The upgrade comes first, so that the observed node then runs without a restart."""
    def in_passes(choices):
        while True:
            yield from random.sample(choices, len(choices))

    yield cluster.upgrade, "all"
    for step in itertools.chain.from_iterable(zip(in_passes(cluster.FAULTS), in_passes(cluster.OPERATIONS))):
        yield step, random.choice([node for node in NODES if node != observed or step not in cluster.RESTARTING])


def check_growth(run, observed):
    own = [(minute, values) for number, minute, node, _, values in resources.samples() if (number, node) == (run, observed)]
    age = own[-1][0] - own[0][0]
    if not checks.is_long_enough(age):
        return say(f"{observed} was observed for {age:.0f} minutes, which is too short to judge growth.")
    for index, (name, tolerance) in enumerate(resources.TOLERANCES.items()):
        if floors := tolerance and checks.growth([(minute - own[0][0], values[index]) for minute, values in own], tolerance):
            report(f"{observed} grows in {name}: {floors}")


def check_limits(run):
    for name, limit in resources.LIMITS.items():
        index = list(resources.TOLERANCES).index(name)
        highest, node = max((values[index], node) for number, _, node, _, values in resources.samples() if number == run)
        if highest > limit:
            report(f"{node} exceeds the limit of {name}: {highest}")


def check_logs():
    for journal in Path().glob("n?/journal"):
        if lines := [line for line in journal.read_text(errors="replace").splitlines() if ALARMING.search(line)]:
            report(f"{journal} has {len(lines)} lines such as: {lines[0][:300]}")


def verify(load):
    with ThreadPoolExecutor(4) as threads:
        for workload, violations in zip(load, threads.map(lambda each: each.verify(), load)):
            if violations:
                report(f"{workload.name}: {len(violations)} violations, such as: {violations[0]}")
    say(f"Checked the data of {sum(len(each.ledger.acknowledged) for each in load if hasattr(each, 'ledger')):,} acknowledged writes.")


def main(minutes, commit, page=None):
    runs = Path("runs.txt")
    run = len(runs.read_text().splitlines()) + 1 if runs.exists() else 1
    observed, seed = NODES[(run - 1) % len(NODES)], random.randrange(10 ** 9)
    random.seed(seed)
    logging.basicConfig(filename="errors.log", filemode="w", format="%(asctime)s %(message)s", level=logging.ERROR)
    cluster.await_health()
    cluster.shrink()
    if not Path("n1/home/shop/version").exists():
        cluster.deploy("all")
    load = workloads.create_all(json.loads(on("n1", "meridian env --app shop --ttl 1d --output json")))
    threads = [threading.Thread(target=generate_load, args=[each], daemon=True) for each in load]
    for each in threads:
        each.start()

    say(f"Run {run}, with the seed {seed}. {observed} is observed, and not restarted after the upgrade.")
    began = time.monotonic()
    elapsed = lambda: (time.monotonic() - began) / 60
    try:
        await_progress(load)
        for step, node in itertools.takewhile(lambda _: elapsed() < float(minutes), schedule(observed)):
            perform(step, node, load)
            time.sleep(QUIET_SECONDS)
            resources.sample(run, elapsed())
        lasted = elapsed()
        stopping.set()
        for each in threads:
            each.join()
        verify(load)
        check_growth(run, observed)
        check_limits(run)
        resources.plot("resources.svg")
    except (Exception, KeyboardInterrupt) as failure:
        lasted = elapsed()
        logging.exception("The run has ended early")
        report(f"the run has ended early: {failure!r}")
    check_logs()

    faults = sum(step in cluster.FAULTS for step in steps)
    row = (f"| {time.strftime('%F')} | soak, run {run} on its data: {sum(each.done for each in load):,} requests, {faults} faults, "
           f"{len(steps) - faults} operations | {lasted:.0f} | {commit} | {f'**{len(findings)} findings**' if findings else 'nothing'} |\n")
    with runs.open("a") as file:
        file.write(row)
    if page:
        Path(page).write_text(re.sub(r"^\|---.*\n", lambda rule: rule[0] + row, Path(page).read_text(), 1, re.M))
    print("", *findings, row, sep="\n")
    return bool(findings)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
