package meridian.deploy.run;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import meridian.base.Formats;
import meridian.cluster.SystemState;
import meridian.component.NodeContext;
import meridian.deploy.state.DeployState;
import meridian.deploy.state.Run;
import meridian.run.Execution;
import meridian.run.GroupName;
import meridian.run.ProcessRuntime;
import meridian.run.ReleaseProcess;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Claims the runs that are assigned to this node, executes them, and stores their outcomes. One thread calls it. */
public final class Runner {
    private final NodeContext node;
    private final DeployState state;
    private final RunCommands commands;
    private final ProcessRuntime runtime;
    private final String self;
    private final Runnable onEnd;
    private final Map<Key, Started> started = new ConcurrentHashMap<>();

    private record Key(String application, String job, long number) {}

    /** @param timedOut completes at its timeout */
    private record Started(Execution execution, CompletableFuture<Boolean> timedOut) {}

    /** @param onEnd is called when a process has ended, and must cause a call of {@link #reconcile} */
    public Runner(NodeContext node, DeployState state, RunCommands commands, ProcessRuntime runtime, Runnable onEnd) {
        this.node = node;
        this.state = state;
        this.commands = commands;
        this.runtime = runtime;
        this.self = node.cluster().self().node().name();
        this.onEnd = onEnd;
    }

    public int running() {
        return started.size();
    }

    public void reconcile() {
        // Stopping needs no quorum, so it comes before the writes, which may fail.
        started.forEach((key, each) -> {
            if (find(key)
                    .filter(run -> run.state() == Run.State.RUNNING || run.state() == Run.State.PENDING)
                    .isEmpty()) {
                each.execution.stop();
            }
        });
        started.forEach((key, each) -> {
            if (each.execution.outcome().isDone()) {
                report(key, each);
                started.remove(key);
            }
        });
        for (String application : state.deployments().keySet()) {
            state.runsOf(application)
                    .forEach((job, runs) -> runs.active().stream()
                            .filter(run -> run.node().equals(self))
                            .forEach(run -> adopt(new Key(application, job, run.number()), run)));
        }
    }

    private Optional<Run> find(Key key) {
        return state.runs(key.application, key.job).get().flatMap(runs -> runs.find(key.number));
    }

    private long now() {
        return node.environment().clock().unixMillis();
    }

    /** Changes a run if it is still this node's, and its state passes the test. Returns whether it has done so. */
    private boolean change(Key key, Predicate<Run.State> from, UnaryOperator<Run> change) {
        AtomicBoolean changed = new AtomicBoolean();
        state.changeRuns(key.application, key.job, runs -> {
            Predicate<Run> matches =
                    run -> run.number() == key.number && run.node().equals(self) && from.test(run.state());
            changed.set(runs.runs().stream().anyMatch(matches));
            return runs.map(run -> matches.test(run) ? change.apply(run) : run);
        });
        return changed.get();
    }

    private void adopt(Key key, Run run) {
        if (started.containsKey(key) || run.state() == Run.State.UNREACHABLE) {
            return;
        }
        if (run.state() != Run.State.PENDING) {
            // The node has restarted, or has not learned the outcome of its claim. In neither case may the run start
            // again.
            var _ = change(
                    key,
                    found -> found == Run.State.RUNNING || found == Run.State.STOPPING,
                    found -> found.enter(Run.State.UNREACHABLE, now(), self + " has restarted, or lost its majority"));
            return;
        }
        List<String> command;
        try {
            command = commands.load(key.application, run);
        } catch (Refusal e) {
            var _ = change(
                    key, Run.State.PENDING::equals, found -> found.enter(Run.State.FAILED, now(), Tasks.messageOf(e)));
            return;
        }
        ReleaseProcess process = state.release(key.application, run.release())
                .programs()
                .processes()
                .get(key.job);
        // The leader may have placed several runs into the last slot. It moves those that stay pending.
        if (process != null
                && runtime.hasRoom(process)
                && change(key, Run.State.PENDING::equals, found -> found.started(now()))) {
            start(key, run, command.isEmpty() ? process : process.withCommand(command));
        }
    }

    private void start(Key key, Run run, ReleaseProcess process) {
        Execution execution = runtime.startRun(
                new GroupName(key.application, key.job),
                run.id(key.job),
                process,
                run.hasInput(),
                Duration.ofMillis(run.limits().leaseMillis()),
                () -> confirm(key));
        CompletableFuture<Boolean> timedOut = execution
                .outcome()
                .thenApply(_ -> false)
                .completeOnTimeout(true, run.limits().timeoutMillis(), TimeUnit.MILLISECONDS);
        started.put(key, new Started(execution, timedOut));
        timedOut.thenRun(execution::stop);
        execution.outcome().thenRun(onEnd);
    }

    private boolean confirm(Key key) {
        try {
            node.state().catchUp();
            return find(key)
                    .filter(run -> run.state() == Run.State.RUNNING || run.state() == Run.State.STOPPING)
                    .isPresent();
        } catch (SystemState.Unavailable _) {
            return false;
        }
    }

    private void report(Key key, Started ended) {
        Execution.Outcome outcome = ended.execution.outcome().join();
        var _ = change(key, Run.State::isActive, run -> {
            if (Objects.equals(outcome.exitCode(), 0)) {
                return run.ended(Run.State.SUCCEEDED, now(), 0, "");
            }
            if (run.state() == Run.State.STOPPING) {
                return run.enter(Run.State.CANCELLED, now(), run.message());
            }
            if (outcome.leaseExpired() || run.state() == Run.State.UNREACHABLE) {
                return run.enter(Run.State.LOST, now(), "it was stopped, since " + self + " had lost its majority");
            }
            return ended.timedOut.join()
                    ? run.enter(
                            Run.State.TIMED_OUT,
                            now(),
                            "it was stopped after "
                                    + Formats.duration(run.limits().timeoutMillis()))
                    : run.ended(Run.State.FAILED, now(), outcome.exitCode(), outcome.message());
        });
    }
}
