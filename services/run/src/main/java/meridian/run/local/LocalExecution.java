package meridian.run.local;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import meridian.base.Poll;
import meridian.base.Ticker;
import meridian.run.Execution;
import meridian.run.ProcessSpec;
import meridian.run.ProcessTemplate;
import meridian.server.Refusal;
import meridian.server.Supervisor;
import meridian.server.Tasks;
import meridian.server.sandbox.Child;
import meridian.server.sandbox.DelegatedProcess;
import meridian.server.sandbox.Sandbox;

/**
 * A process that runs once, under a lease. The node renews the lease each time that it has confirmed its right to run the process. The
 * process's wrapper enforces the lease, so it also ends while the node is suspended.
 */
final class LocalExecution implements Execution, Supervisor.Program {
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(40);

    /** A confirmation counts only if it took less than this part of the lease. */
    private static final int CONFIRMATIONS_PER_LEASE = 2;

    final ProcessTemplate template;
    private final ProcessSpec spec;
    private final Agent agent;
    private final String log;
    private final String id;
    private final boolean hasStream;
    private final Duration lease;
    private final BooleanSupplier confirm;
    private final Ticker ticker;
    private final CompletableFuture<Supervisor> supervisor = new CompletableFuture<>();
    private final CompletableFuture<Boolean> cleanedUp = new CompletableFuture<>();
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private final AtomicBoolean stopping = new AtomicBoolean();
    private volatile Optional<Launch> launch = Optional.empty();
    private volatile Optional<Process> process = Optional.empty();
    private volatile long renewed;

    LocalExecution(
            Agent agent,
            String log,
            String id,
            ProcessTemplate template,
            boolean hasStream,
            Duration lease,
            BooleanSupplier confirm) {
        this.agent = agent;
        this.log = log;
        this.id = id;
        this.template = template;
        this.spec = template.spec();
        this.hasStream = hasStream;
        this.lease = lease;
        this.confirm = confirm;
        this.ticker = agent.node.environment().ticker();
    }

    /** Returns the time after the last possible confirmation by which the process has certainly ended. */
    static Duration timeToEnd(Duration lease) {
        // The wrapper or the runner waits two seconds between SIGTERM and SIGKILL.
        return lease.plus(lease.dividedBy(CONFIRMATIONS_PER_LEASE)).plusSeconds(5);
    }

    void start() {
        supervisor.complete(Supervisor.start(
                new Supervisor.Settings(id, spec.limits().memoryBytes(), RENEWAL_INTERVAL),
                this,
                agent.node.environment(),
                agent.node.sandboxes()));
    }

    @Override
    public CompletableFuture<Outcome> outcome() {
        return outcome;
    }

    @Override
    public List<String> command(Sandbox sandbox) throws InterruptedException {
        try {
            launch = Optional.of(new Launch(agent, log, id, template, true, sandbox, this::log));
        } finally {
            sandbox.onEnd(() -> cleanedUp.complete(true));
        }
        return spec.command();
    }

    @Override
    public Child start(List<String> command, Sandbox sandbox) throws IOException, InterruptedException {
        if (hasStream) {
            launch.orElseThrow()
                    .isolation()
                    .orElseThrow(
                            () -> new Refusal(REFUSED, "its node does not isolate it, and so cannot give it input"))
                    .attachTo(agent.streams.expect(template.application().orElseThrow(), id));
        }
        return launch.orElseThrow().start(Optional.of(lease), this::beginLease);
    }

    private void beginLease() {
        Refusal.unless(Poll.until(lease, this::isConfirmed), REFUSED, "its node could not confirm that it may start");
        renewed = ticker.nanos();
    }

    private boolean isConfirmed() {
        long begun = ticker.nanos();
        return confirm.getAsBoolean() && ticker.since(begun).compareTo(lease.dividedBy(CONFIRMATIONS_PER_LEASE)) < 0;
    }

    @Override
    public Supervisor.Instance awaitReady(Process started) {
        launch.orElseThrow().started();
        process = Optional.of(started);
        log("-- started with pid " + started.pid());
        return () -> {
            if (isConfirmed() && !isLeaseExpired()) {
                renew(started);
            }
            return true;
        };
    }

    private boolean isLeaseExpired() {
        return process.isPresent() && ticker.since(renewed).compareTo(lease) >= 0;
    }

    private void renew(Process running) {
        try {
            long now = ticker.nanos();
            running.getOutputStream().write('.');
            running.getOutputStream().flush();
            renewed = now;
        } catch (IOException _) {
            // It has exited, which the supervisor reports.
        }
    }

    @Override
    public Duration lastLinesTimeout() {
        return Launch.LAST_LINES_TIMEOUT;
    }

    @Override
    public String redact(String line) {
        return launch.map(each -> each.redact(line)).orElse(line);
    }

    @Override
    public boolean log(String line) {
        agent.logs().write(log, id, template, line);
        launch.ifPresent(each -> each.explain(line));
        return false;
    }

    @Override
    public boolean failed(Supervisor.Exit exit) {
        if (!stopping.get()) {
            boolean exited = exit.reason() == Supervisor.Exit.Reason.EXITED
                    || exit.reason() == Supervisor.Exit.Reason.HEAP_EXHAUSTED;
            Integer code = process.filter(_ -> exited).map(Process::exitValue).orElse(null);
            finish(new Outcome(code, isLeaseExpired() && !Objects.equals(code, 0), exit.message()));
        }
        return false;
    }

    private void finish(Outcome result) {
        log("-- " + result.message());
        cleanedUp
                .completeOnTimeout(false, CLEANUP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .thenRun(() -> outcome.complete(result));
    }

    @Override
    public void stop() {
        if (!outcome.isDone() && stopping.compareAndSet(false, true)) {
            Tasks.run(() -> {
                process.ifPresent(running -> {
                    DelegatedProcess.terminate(running);
                    Supervisor.awaitExit(running, spec.timeouts().stop());
                });
                supervisor.join().close();
                finish(new Outcome(null, false, "stopped"));
            });
        }
    }

    /** Leaves it to its wrapper, as if the node had died. */
    void abandon() {
        process.ifPresent(Process::destroy);
        supervisor.join().close();
    }
}
