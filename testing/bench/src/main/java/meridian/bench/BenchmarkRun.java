package meridian.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.base.Ticker;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Folders;
import meridian.bench.process.Profiler;
import meridian.bench.report.MachineFacts;
import meridian.bench.report.Sample;

/**
 * Runs the systems in turn, with load on one at a time, and gathers what was measured. Each turn begins with an empty data
 * folder and ends with the system stopped, unless its suite lets it stay up.
 */
final class BenchmarkRun {
    private final Plan plan;
    private final Cleanup cleanup;
    private final Progress progress;
    private final Ticker ticker;
    private final List<Sample> samples = new ArrayList<>();
    private final Map<String, String> commandLines = new LinkedHashMap<>();
    private final Map<String, Stay> stays = new LinkedHashMap<>();

    /**
     * What to run.
     *
     * @param only the names of the measures to take
     * @param leaderOnly whether all clients use the leader instead of all nodes
     * @param workFolder the systems' data folder; both use the same disk
     * @param logFolder where the logs of a failed turn are kept
     */
    record Plan(
            Schedule schedule,
            Set<String> only,
            boolean leaderOnly,
            Path workFolder,
            Path logFolder,
            Profiler profiler) {
        Plan {
            only = Set.copyOf(only);
        }
    }

    /**
     * The results.
     *
     * @param commandLines for each system, the actual command line of its first node
     */
    record Result(List<Sample> samples, Map<String, String> commandLines) {
        Result {
            samples = List.copyOf(samples);
            commandLines = Map.copyOf(commandLines);
        }
    }

    BenchmarkRun(Plan plan, Cleanup cleanup, Progress progress, Ticker ticker) {
        this.plan = plan;
        this.cleanup = cleanup;
        this.progress = progress;
        this.ticker = ticker;
    }

    Result run(List<Contender> contenders) {
        try {
            for (int round = 1; round <= plan.schedule().rounds(); round++) {
                for (Contender contender : contenders) {
                    turn(contender, round);
                }
            }
            return new Result(samples, commandLines);
        } finally {
            List.copyOf(stays.keySet()).forEach(this::end);
        }
    }

    private void turn(Contender contender, int round) {
        progress.print(
                "%s, round %d of %d", contender.name(), round, plan.schedule().rounds());
        Optional<Stay> earlier = Optional.ofNullable(stays.get(contender.name()));
        boolean warm = earlier.isPresent();
        Stay stay = earlier.orElseGet(() -> begin(contender, round));
        try {
            if (!warm) {
                awaitStart(contender, round, stay);
            }
            samples.addAll(new SystemRound(plan, contender, stay.running(), round, warm, progress, ticker).measure());
        } catch (BenchFailure e) {
            Folders.copyLogs(stay.folder(), plan.logFolder());
            progress.print("The logs of the nodes are kept in %s", plan.logFolder());
            throw e;
        }
        if (!contender.suite().staysUp()) {
            end(contender.name());
        }
    }

    private Stay begin(Contender contender, int round) {
        Path folder = Folders.create(plan.workFolder().resolve(contender.name() + "-" + round));
        Cleanup own = new Cleanup();
        Cleanup.Step end = cleanup.later(own::close);
        try {
            own.later(() -> Folders.delete(folder));
            long begun = ticker.nanos();
            RunningSystem running = contender.system().start(folder);
            own.later(running::close);
            Stay stay = new Stay(running, begun, folder, end);
            stays.put(contender.name(), stay);
            return stay;
        } catch (BenchFailure e) {
            end.close();
            throw e;
        }
    }

    private void end(String system) {
        Optional.ofNullable(stays.remove(system)).ifPresent(stay -> stay.end().close());
    }

    private void awaitStart(Contender contender, int round, Stay stay) {
        contender.suite().protocol().awaitFirstWrite(stay.running());
        double up = ticker.since(stay.begunNanos()).toNanos() / 1e9;
        Sample start = new Sample(Suite.START.name(), contender.name(), round, up, Optional.empty());
        progress.print("  %s", start.text(Suite.START.quantity()));
        samples.add(start);
        commandLines.putIfAbsent(
                contender.name(),
                MachineFacts.commandLine(stay.running().processIds().getFirst()));
    }

    /** A running system, for one or several turns, and its cleanup step. */
    private record Stay(RunningSystem running, long begunNanos, Path folder, Cleanup.Step end) {}
}
