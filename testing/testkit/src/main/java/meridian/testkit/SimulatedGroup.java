package meridian.testkit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import meridian.base.Clock;
import meridian.base.Invariant;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Outcome.Refusal;
import meridian.base.Timestamp;
import meridian.raft.Command;
import meridian.raft.Member;
import meridian.raft.Position;
import meridian.raft.Replicator;
import meridian.raft.Replicator.MemberChange;
import meridian.raft.Role;
import meridian.raft.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Replicas in a {@link Simulation} that agree on an in-memory log. It replaces the real log: internals below the port
 * (votes, terms of single messages, files) are not simulated, but everything visible above it is: late and lost
 * responses, commands that arrive twice or after a timeout, deposed leaders that do not know it yet, their entries that
 * later commit or vanish, lagging followers, restarts from durable state, and snapshots from another replica.
 */
public final class SimulatedGroup {
    private static final Duration ELECTION_MIN = Duration.ofMillis(150);
    private static final Duration ELECTION_MAX = Duration.ofMillis(400);

    private final Simulation simulation;
    private final SimulatedNetwork network;
    private final SeededRandomness randomness;
    private final Host host;
    private final InjectedBug defect;
    private final GroupInvariants invariants = new GroupInvariants();
    private final SimulatedLog log = new SimulatedLog();
    private final Map<NodeId, Position> kept = new TreeMap<>();
    private final Map<NodeId, SimulatedClock> clocks = new TreeMap<>();
    private final Map<NodeId, Replica> replicas = new TreeMap<>();
    private Roster roster;
    private @Nullable Replica leader;
    private long term;
    private int due;
    private boolean electing;
    private boolean stopsRemoved = true;

    /** Starts nodes n1 to n{@code size}; a leader is elected when time passes. */
    public SimulatedGroup(Simulation simulation, Host host, int size) {
        this(simulation, host, size, InjectedBug.NONE);
    }

    /** A group with an injected bug, for tests that must detect it. */
    public SimulatedGroup(Simulation simulation, Host host, int size, InjectedBug defect) {
        this(simulation, host, Roster.of(size), defect);
        Invariant.check(size >= 1 && size <= 5, "a simulated group of %d nodes", size);
        roster.nodes().forEach(this::start);
    }

    /** A group of these voters and learners, none of which runs yet. A member that is removed does not notice. */
    public SimulatedGroup(Simulation simulation, Host host, List<Member> members) {
        this(simulation, host, Roster.of(members), InjectedBug.NONE);
        stopsRemoved = false;
    }

    private SimulatedGroup(Simulation simulation, Host host, Roster roster, InjectedBug defect) {
        this.simulation = simulation;
        this.network = new SimulatedNetwork(simulation);
        this.randomness = simulation.fork();
        this.host = host;
        this.defect = defect;
        this.roster = roster;
        simulation.afterEachEvent(() -> invariants.check(this, replicas.values()));
    }

    /** Bugs that can be injected. */
    public enum InjectedBug {
        NONE,
        /** A leader applies and acknowledges unreplicated entries, which are lost when it is replaced. */
        ACKNOWLEDGE_BEFORE_FSYNC,
        /** A snapshot ends one entry before its declared position. */
        SNAPSHOT_WITHOUT_THE_LAST_BATCH
    }

    /**
     * A single-node group in real time, for tests with threads and real clients: commands are applied immediately on
     * the group's own thread.
     */
    public static Replicator immediate(StateMachine machine, Clock clock) {
        return new ImmediateReplicator(machine, clock);
    }

    public List<NodeId> nodes() {
        return roster.nodes();
    }

    public List<Member> members() {
        return roster.members();
    }

    /** The node's current incarnation, if it is running. */
    public Optional<SimulatedReplicator> replicator(NodeId node) {
        return running(node).map(it -> new SimulatedReplicator(this, it));
    }

    public Optional<NodeId> leader() {
        return Optional.ofNullable(leader).map(Replica::self);
    }

    public long term() {
        return term;
    }

    /** The clock that the node's entries take their time from. */
    public SimulatedClock clock(NodeId node) {
        return clocks.computeIfAbsent(node, _ -> new SimulatedClock(simulation.ticker()));
    }

    public void faults(Faults faults) {
        network.faults(faults);
    }

    /** Whether there is a leader, and every node has applied all committed entries. */
    public boolean isConverged() {
        return isConverged(roster.nodes());
    }

    /** Whether these nodes know the leader, and have applied all committed entries. */
    public boolean isConverged(List<NodeId> some) {
        return leader != null
                && isConfirmed(leader)
                && log.committed() == log.length()
                && some.stream()
                        .map(this::running)
                        .allMatch(it -> it.filter(this::isUpToDate).isPresent());
    }

    private boolean isUpToDate(Replica replica) {
        return replica.applied() == log.committed() && replica.leader().equals(leader());
    }

    // Test controls.

    /** For a group whose initial members start with a state at this position. Later members get a snapshot. */
    public void beginAfter(Position position) {
        term = Math.max(term, position.term());
        while (log.length() <= position.index()) {
            log.commit(log.append(term, Timestamp.ZERO, List.of(), (_, _, _) -> {}));
            log.purge(log.committed());
        }
    }

    /** Starts a stopped node, which resumes from its state machine's durable state. */
    public SimulatedReplicator start(NodeId node) {
        Invariant.check(running(node).isEmpty(), "%s runs already", node);
        simulation.note(node + " starts");
        Replica replica = new Replica(this, node, host.open(node), seatOf(node));
        Position begin = replica.machine().applied();
        simulation.note(node + " resumes from " + begin);
        Position least = kept.getOrDefault(node, Position.START);
        Invariant.check(begin.index() < log.committed(), "%s starts at %s, which was never committed", node, begin);
        Invariant.check(begin.index() >= least.index(), "%s begins at %s and had %s durable", node, begin, least);
        replicas.put(node, replica);
        report(replica);
        progress();
        return new SimulatedReplicator(this, replica);
    }

    /** Kills a node: what its state machine has not made durable may be gone. */
    public void crash(NodeId node) {
        running(node).ifPresent(replica -> {
            simulation.note(node + " crashes at " + replica.machine().applied());
            simulation.fault("crash");
            kept.put(node, replica.machine().durable());
            stop(replica);
            host.crash(node, replica.machine());
        });
    }

    /** Kills a node and deletes its data. */
    public void loseData(NodeId node) {
        crash(node);
        simulation.note(node + " loses its data");
        simulation.fault("data lost");
        kept.remove(node);
        host.wipe(node);
    }

    void stop(Replica replica) {
        replica.crash();
        network.forget(replica.self());
        replicas.remove(replica.self(), replica);
        if (leader == replica) {
            leader = null;
        }
        progress();
    }

    /** Cuts a node off from all others. */
    public void isolate(NodeId node) {
        simulation.note(node + " is cut off");
        simulation.fault("node cut off");
        network.isolate(node);
        progress();
    }

    /** Cuts one direction between two nodes, until either is healed. */
    public void cut(NodeId from, NodeId to) {
        simulation.note(to + " no longer receives from " + from);
        simulation.fault("link cut one way");
        network.cut(from, to);
        progress();
    }

    public void heal(NodeId node) {
        simulation.note(node + " is back");
        network.heal(node);
        // Nodes that were cut off from this one may not know yet that it leads.
        replicas.values().forEach(this::report);
        progress();
    }

    /** Pauses a node, like SIGSTOP or a long GC pause: it receives everything, but later. */
    public void pause(NodeId node) {
        if (replicas.containsKey(node)) {
            simulation.note(node + " is paused");
            simulation.fault("pause");
            network.pause(node);
            progress();
        }
    }

    /** Resumes a paused node, with everything that arrived meanwhile. */
    public void resume(NodeId node) {
        simulation.note(node + " is resumed");
        network.resume(node);
        running(node).ifPresent(this::report);
        progress();
    }

    /** Runs an action in a node's process: now, when it resumes, or never if it dies first. */
    public void whenAwake(NodeId node, Runnable action) {
        network.whenAwake(node, action);
    }

    /** Replaces the leader by a node that the seed chooses, maybe by itself in a new term. */
    public void elect() {
        List<Replica> able = able();
        if (!able.isEmpty()) {
            simulation.fault("leader replaced");
            elect(randomness.pick(able));
        }
    }

    /** Makes a node's state durable, as it does now and then by itself. */
    public void persist(NodeId node) {
        running(node).ifPresent(replica -> {
            replica.machine().persist();
            simulation.note(node + " persists up to " + replica.machine().durable());
        });
    }

    /** Lets the leader purge the log that it no longer needs itself. */
    public void purge() {
        if (leader != null) {
            int from = (int) leader.machine().durable().index() + 1;
            simulation.note("the log before " + from + " is purged");
            simulation.fault("log purged");
            log.purge(from);
        }
    }

    /** Sends a node the leader's snapshot instead of the log. */
    public void sendSnapshot(NodeId to) {
        Replica source = leader;
        Replica target = replicas.get(to);
        if (source == null || target == null || source == target || !network.reaches(source.self(), to)) {
            return;
        }
        Path folder = host.incoming(to);
        Position position = Folders.copy(source.machine(), folder);
        target.later(network.upTo(Duration.ofSeconds(1)), () -> {
            simulation.note(to + " receives the state at " + position);
            simulation.fault("state replaced");
            target.install(folder, position);
            if (defect == InjectedBug.SNAPSHOT_WITHOUT_THE_LAST_BATCH) {
                target.missNext();
            }
        });
    }

    // Called by replicas.

    Simulation simulation() {
        return simulation;
    }

    SimulatedNetwork network() {
        return network;
    }

    SimulatedLog log() {
        return log;
    }

    Optional<Replica> running(NodeId node) {
        return Optional.ofNullable(replicas.get(node));
    }

    boolean leads(Replica replica) {
        return leader == replica;
    }

    /** Whether it leads, and a majority would confirm that now. */
    boolean isConfirmed(Replica replica) {
        return leads(replica) && isMajority(partnersOf(replica.self()));
    }

    /** The number of slots that the replica may apply, as far as it gets them. */
    int mayApply(Replica replica) {
        return defect == InjectedBug.ACKNOWLEDGE_BEFORE_FSYNC && leads(replica) ? log.length() : log.committed();
    }

    /** Whether it can receive entries now. */
    boolean feeds(Replica replica) {
        return leader != null && roster.has(replica.self()) && network.reaches(leader.self(), replica.self());
    }

    /** Delivers a duplicate command, whose outcome is ignored. */
    void takeAgain(Command command) {
        leader().flatMap(this::running).ifPresent(current -> current.take(command, _ -> {}));
    }

    /** The leader writes an entry; it commits after a while, if the leader still leads then. */
    void write(Timestamp timestamp, List<Command> commands, SimulatedLog.Receipt receipt) {
        int length = log.append(term, timestamp, commands, receipt);
        if (defect == InjectedBug.ACKNOWLEDGE_BEFORE_FSYNC) {
            replicas.values().forEach(Replica::pump);
        }
        long writtenIn = term;
        simulation.after(network.upTo(network.faults().delayMax().multipliedBy(2)), () -> {
            if (term == writtenIn) {
                due = Math.max(due, length);
                commit();
            }
        });
    }

    /** Commits the due entries, if a majority is available. */
    private void commit() {
        if (leader != null && isConfirmed(leader) && due > log.committed()) {
            log.commit(due);
            replicas.values().forEach(Replica::pump);
        }
    }

    Outcome<NodeId> transfer(Replica from, NodeId target) {
        Optional<Replica> next = running(target).filter(able()::contains);
        if (!leads(from) || next.isEmpty()) {
            return Outcome.notApplied(Refusal.NO_LEADER, target + " cannot lead now");
        }
        elect(next.get());
        return Outcome.applied(target);
    }

    void change(Replica from, MemberChange change, Consumer<Outcome<List<Member>>> response) {
        if (!leads(from)) {
            response.accept(Outcome.notApplied(Refusal.LEADER_CHANGED, from.self() + " does not lead"));
            return;
        }
        write(Timestamp.ZERO, List.of(), (by, _, _) -> {
            if (by == from) {
                change(change);
                response.accept(Outcome.applied(members()));
            }
        });
    }

    private void change(MemberChange change) {
        simulation.note("member change " + change);
        roster = roster.with(change);
        if (stopsRemoved && change instanceof MemberChange.Remove(NodeId node)) {
            running(node).ifPresent(this::stop);
        }
        replicas.values().forEach(this::report);
        progress();
    }

    // Elections.

    /** Called after a change of availability, to resume pending work. */
    private void progress() {
        if (leader == null || !isConfirmed(leader)) {
            electSoon();
        }
        commit();
        replicas.values().forEach(Replica::pump);
    }

    private void electSoon() {
        if (electing) {
            return;
        }
        electing = true;
        simulation.after(randomness.between(ELECTION_MIN, ELECTION_MAX), () -> {
            electing = false;
            if (leader == null || !isConfirmed(leader)) {
                elect();
            }
        });
    }

    private void elect(Replica next) {
        term++;
        int survives = (int) randomness.between(log.committed(), log.length());
        simulation.note(next.self() + " leads in term " + term + ", " + (survives - log.committed()) + " of "
                + (log.length() - log.committed()) + " open entries survive");
        log.truncate(survives);
        due = log.committed();
        leader = next;
        next.learn(term, next.self(), Role.LEADER);
        write(Timestamp.ZERO, List.of(), (_, _, _) -> {});
        replicas.values().forEach(this::report);
    }

    /** Notifies a node of the leader after a delay. */
    private void report(Replica replica) {
        Replica current = leader;
        if (current == null || current == replica || !(stopsRemoved || roster.has(replica.self()))) {
            return;
        }
        long since = term;
        network.send(current.self(), replica.self(), 0, () -> {
            if (replica.isAlive() && term == since) {
                replica.learn(since, current.self(), seatOf(replica.self()));
            }
        });
    }

    private Role seatOf(NodeId node) {
        return roster.votes(node) ? Role.FOLLOWER : Role.LEARNER;
    }

    /** Voters that a majority would elect now. */
    private List<Replica> able() {
        return voters(it -> network.isThere(it) && isMajority(partnersOf(it)));
    }

    private List<Replica> partnersOf(NodeId node) {
        return voters(it -> network.converses(node, it));
    }

    private List<Replica> voters(Predicate<NodeId> condition) {
        return replicas.values().stream()
                .filter(it -> roster.votes(it.self()) && !lacksFirstState(it) && condition.test(it.self()))
                .toList();
    }

    private boolean lacksFirstState(Replica replica) {
        return !stopsRemoved && replica.applied() == 0 && log.isPurged(0);
    }

    private boolean isMajority(List<Replica> some) {
        return some.size() > roster.voters() / 2;
    }
}
