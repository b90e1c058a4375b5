package meridian.chaos.load.application;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.chaos.load.Timeline;
import meridian.deploy.state.Release;
import meridian.deploy.state.Run;

/** Checks the histories of releases and of a scheduled job. Each method returns its violations. */
final class DeployChecker {
    /** It ignores SIGTERM, as a careless migration would. Its arguments are its file, and its duration in tenths of a second. */
    static final String REPORTER = """
            trap '' TERM
            process=$$-$(date +%s%N) # In a namespace of its own, each has the same pid.
            for _ in $(seq "$2"); do echo "$INSTANCE $process $(date +%s%3N)" >>"$1"; sleep 0.1; done
            ! grep -qs MIGRATION version
            """;

    private static final Pattern MISSED = Pattern.compile(" start (\\d+) scheduled run");

    private DeployChecker() {}

    enum Defect {
        NONE,
        CRASH,
        ERRORS,
        MIGRATION
    }

    record Rollout(int version, Defect defect, Release.State state) {}

    /** @param version that of the instance that responded; 0 if the gateway itself did, or nothing did */
    record Request(Timeline.Stretch time, int status, int version) {}

    /** A process of a run, with the first and the last time at which it has reported to be alive. */
    record Life(String run, String pid, long firstMillis, long lastMillis) {}

    record JobRun(String id, long dueMillis, Run.State state, String message) {}

    /** Reads the file that the {@link #REPORTER} writes. */
    static List<Life> lives(String reports) {
        Map<String, Life> lives = new LinkedHashMap<>();
        // The last line may be incomplete.
        for (String line :
                reports.substring(0, reports.lastIndexOf('\n') + 1).lines().toList()) {
            String[] words = line.split(" ", -1);
            long millis = Long.parseLong(words[2]);
            lives.merge(
                    words[0] + " " + words[1],
                    new Life(words[0], words[1], millis, millis),
                    (old, _) -> new Life(old.run, old.pid, old.firstMillis, millis));
        }
        return List.copyOf(lives.values());
    }

    static List<String> outcomes(Collection<Rollout> rollouts) {
        return rollouts.stream()
                .filter(each ->
                        each.state != (each.defect == Defect.NONE ? Release.State.SUCCEEDED : Release.State.FAILED))
                .map(each -> each + " has the wrong outcome")
                .toList();
    }

    /** A request may fail only at an instance of a release with errors. */
    static List<String> requests(Collection<Request> requests, Collection<Rollout> rollouts) {
        if (requests.stream().noneMatch(each -> each.status == 200)) {
            return List.of("no request has succeeded");
        }
        Set<Integer> erroring = rollouts.stream()
                .filter(each -> each.defect == Defect.ERRORS)
                .map(Rollout::version)
                .collect(Collectors.toSet());
        return requests.stream()
                .filter(each -> each.status != 200 && !erroring.contains(each.version))
                .map(each -> each + " has failed")
                .toList();
    }

    /** No run has two processes, and no two processes overlap. */
    static List<String> exclusive(List<Life> lives) {
        List<String> violations = new ArrayList<>(lives.isEmpty() ? List.of("nothing has run") : List.of());
        Set<String> started = new HashSet<>();
        Life previous = null;
        for (Life life : lives.stream()
                .sorted(Comparator.comparingLong(Life::firstMillis))
                .toList()) {
            if (!started.add(life.run)) {
                violations.add(life.run + " was started twice");
            }
            if (previous != null && life.firstMillis <= previous.lastMillis) {
                violations.add(previous + " overlaps with " + life);
            }
            previous = life;
        }
        return violations;
    }

    /** Each time of the schedule has one run, or is among those that a missed run reports. A run has a process if its state says so. */
    static List<String> schedule(Collection<JobRun> runs, List<Life> lives, Duration interval) {
        List<String> violations = new ArrayList<>();
        Set<String> started = lives.stream().map(Life::run).collect(Collectors.toSet());
        TreeMap<Long, Integer> runsByTime = new TreeMap<>();
        for (JobRun run : runs) {
            Matcher missed = MISSED.matcher(run.message);
            int times = missed.find() ? Integer.parseInt(missed.group(1)) : 1;
            for (int i = 0; i < times; i++) {
                runsByTime.merge(run.dueMillis + i * interval.toMillis(), 1, Integer::sum);
            }
            if (run.state == Run.State.SUCCEEDED && !started.contains(run.id)) {
                violations.add(run + " has no process");
            } else if ((run.state == Run.State.MISSED || run.state == Run.State.SKIPPED) && started.contains(run.id)) {
                violations.add(run + " has a process");
            }
        }
        for (long time = runsByTime.firstKey(); time <= runsByTime.lastKey(); time += interval.toMillis()) {
            int count = runsByTime.getOrDefault(time, 0);
            if (count != 1) {
                violations.add("the time " + time + " has " + count + " runs");
            }
        }
        return violations;
    }
}
