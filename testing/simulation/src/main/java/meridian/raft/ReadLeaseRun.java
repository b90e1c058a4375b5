package meridian.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.base.Ticker;
import meridian.raft.ReadLeaseScenarios.Bug;
import meridian.testkit.Scenario;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedDisk;
import meridian.testkit.Simulation;

/**
 * {@link ReadLease} on three or five voters with drifting clocks. Raft is a model of the worst case: any voter calls an election at any
 * time, and the winner overwrites the only key with its term at once. Then all nodes are asked for that key.
 */
final class ReadLeaseRun implements Scenario.Run {
    private static final Path FOLDER = Path.of("/raft");
    private static final Duration LENGTH = Duration.ofMinutes(10);
    private static final long CONFIGURATION = 0;

    private final Simulation simulation;
    private final SeededRandomness random;
    private final Bug bug;
    private final Duration delayMax;
    private final List<Voter> voters = new ArrayList<>();
    private long written;
    private long reads;

    ReadLeaseRun(long seed, Bug bug) {
        this.simulation = new Simulation(seed);
        this.random = simulation.fork();
        this.bug = bug;
        this.delayMax = Duration.ofMillis(random.pick(List.of(1, 40, 200)));
        for (int count = random.pick(List.of(3, 5)); voters.size() < count; ) {
            voters.add(new Voter("n" + (voters.size() + 1)));
        }
    }

    @Override
    public void play() {
        voters.forEach(voter -> repeat(Duration.ofMillis(300), voter::step));
        repeat(Duration.ofSeconds(4), () -> random.pick(voters).campaign());
        fault("partition", voter -> voter.cutUntil = soon());
        fault("pause", voter -> voter.pausedUntil = soon());
        fault("leases off", voter -> voter.offUntil = soon());
        fault("power loss", Voter::restart);
        simulation.runUntil(LENGTH);
        if (reads == 0) {
            throw new AssertionError("no read was served under a lease");
        }
    }

    private void fault(String kind, Consumer<Voter> inject) {
        repeat(Duration.ofSeconds(6), () -> {
            Voter victim = random.pick(voters);
            simulation.fault(kind);
            simulation.note(kind + ": " + victim.name);
            inject.accept(victim);
        });
    }

    private void repeat(Duration intervalMax, Runnable action) {
        simulation.after(random.between(Duration.ZERO, intervalMax), () -> {
            action.run();
            repeat(intervalMax, action);
        });
    }

    private Duration soon() {
        return simulation.now().plus(random.between(Duration.ZERO, Duration.ofSeconds(2)));
    }

    private boolean isBefore(Duration time) {
        return simulation.now().compareTo(time) < 0;
    }

    private final class Voter {
        final String name;
        final double rate = random.pick(List.of(1.0, bug == Bug.EXCESSIVE_DRIFT ? 0.8 : 0.9));
        final Ticker clock = () -> (long) (simulation.ticker().nanos() * rate);
        SimulatedDisk disk = new SimulatedDisk(random.fork());
        ReadLease lease = new ReadLease(clock, disk, FOLDER);
        Duration cutUntil = Duration.ZERO;
        Duration pausedUntil = Duration.ZERO;
        Duration offUntil = Duration.ZERO;
        long term;
        boolean leads;
        int restarts;

        Voter(String name) {
            this.name = name;
        }

        void restart() {
            disk = bug == Bug.FORGOTTEN_PROMISE ? new SimulatedDisk(random.fork()) : disk.crashClone();
            lease = new ReadLease(clock, disk, FOLDER);
            leads = false;
            restarts++;
        }

        void step() {
            if (!isBefore(pausedUntil)) {
                lease.setEnabled(!isBefore(offUntil));
                read();
                if (leads && lease.isRenewalDue()) {
                    lease.request(term, CONFIGURATION).ifPresent(this::renew);
                }
            }
        }

        void read() {
            if (leads && lease.isHeld(term, CONFIGURATION)) {
                reads++;
                if (term != written) {
                    throw new AssertionError(
                            "stale read: " + name + " returns " + term + " after " + written + " was written");
                }
            }
        }

        void renew(ReadLease.Request request) {
            askMajority(
                    (voter, agree) -> {
                        if (voter.lease.promise(request.term(), () -> voter.term)) {
                            agree.run();
                        }
                    },
                    () -> lease.granted(
                            bug == Bug.LATE_START
                                    ? new ReadLease.Request(request.term(), CONFIGURATION, clock.nanos())
                                    : request));
        }

        void campaign() {
            long next = ++term;
            leads = false;
            askMajority(
                    (voter, agree) -> voter.vote(next, agree),
                    () -> afterPromise(Bug.EARLY_CANDIDATE, () -> win(next)));
        }

        void vote(long next, Runnable agree) {
            if (next > term) {
                term = next;
                leads = false;
                afterPromise(Bug.EARLY_VOTE, agree);
            }
        }

        void win(long next) {
            if (term == next) {
                simulation.note(name + " leads in term " + term);
                leads = true;
                written = Math.max(written, term);
                voters.forEach(Voter::read);
            }
        }

        void afterPromise(Bug skippedBy, Runnable action) {
            long nanos = bug == skippedBy ? 0 : (long) (lease.voteDelay().toNanos() / rate);
            simulation.after(Duration.ofNanos(nanos), inThisProcess(action));
        }

        /** @param question runs on each other voter, with the action that sends its agreement */
        void askMajority(BiConsumer<Voter, Runnable> question, Runnable then) {
            Set<Voter> agreed = new HashSet<>(Set.of(this));
            for (Voter other : voters) {
                Runnable count = inThisProcess(() -> {
                    if (agreed.add(other) && agreed.size() == voters.size() / 2 + 1) {
                        then.run();
                    }
                });
                if (!other.equals(this)) {
                    send(other, () -> question.accept(other, () -> other.send(this, count)));
                }
            }
        }

        void send(Voter to, Runnable delivery) {
            if (!isBefore(cutUntil) && !isBefore(to.cutUntil) && !random.chance(0.1)) {
                Duration pause = isBefore(to.pausedUntil) ? to.pausedUntil.minus(simulation.now()) : Duration.ZERO;
                simulation.after(pause.plus(random.between(Duration.ofNanos(1_000), delayMax)), delivery);
            }
        }

        /** A restart cancels the action. */
        Runnable inThisProcess(Runnable action) {
            int before = restarts;
            return () -> {
                if (restarts == before) {
                    action.run();
                }
            };
        }
    }

    @Override
    public Simulation simulation() {
        return simulation;
    }

    @Override
    public Scenario.Traffic traffic() {
        return new Scenario.Traffic(reads, 0);
    }

    @Override
    public void close() {}
}
