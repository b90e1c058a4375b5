package meridian.failover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.cluster.Survival;
import meridian.postgres.failover.Coordinator;
import meridian.postgres.failover.Evidence;
import meridian.postgres.failover.Position;
import meridian.postgres.failover.Quorum;
import meridian.postgres.failover.Replica;
import meridian.postgres.failover.Report;
import meridian.postgres.failover.Topology;
import meridian.testkit.Scenario;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;
import org.jspecify.annotations.Nullable;

/**
 * Three or five replicas on six nodes, under crashes, pauses, cuts, lost disks, moves and switchovers. Reports are late or lost, and timeouts
 * expire at random. Each primary must have all commits that earlier ones acknowledge, even after its promotion.
 *
 * <p>In half of the runs, a crash may also truncate the WAL of one replica at a time, or revert its disk. Elections then wait for all voters
 * after a restart, however long that takes.
 */
final class FailoverRun implements Scenario.Run {
    private static final List<String> REGIONS = List.of("eu", "us", "ap");
    private static final Duration FAULTS = Duration.ofMinutes(2);
    private static final Duration RECOVERY_MAX = Duration.ofMinutes(2);

    final FailoverScenarios.Bug bug;

    private final Simulation simulation;
    private final SeededRandomness random;
    private final List<ModelServer> servers = new ArrayList<>();
    private final Set<Set<String>> cuts = new HashSet<>();
    private final List<Position> commits = new ArrayList<>();

    /** The WAL with which each epoch began. */
    private final NavigableMap<Long, List<Position>> promotions = new TreeMap<>();

    private Topology topology = Topology.after(1);
    private List<String> nodes = List.of();
    private final boolean damagesDisks;

    /** The server whose disk was damaged last. */
    private @Nullable ModelServer damaged;

    FailoverRun(long seed, FailoverScenarios.Bug bug) {
        this.bug = bug;
        this.simulation = new Simulation(seed);
        this.random = simulation.fork();
        this.damagesDisks = random.chance(0.5);
    }

    @Override
    public void play() {
        REGIONS.forEach(region ->
                List.of(1, 2).forEach(number -> servers.add(new ModelServer(this, region + number, region, topology))));
        place();
        for (ModelServer server : servers) {
            repeat(100, () -> server.up, () -> server.work(random.nextInt(20)));
            repeat(200, () -> server.up && !server.paused, () -> step(server));
            repeat(20_000, () -> true, server::takeSnapshot);
        }
        repeat(200, () -> true, this::coordinate);
        repeat(2000, this::hasFaults, this::inject);
        simulation.runFor(FAULTS.plusSeconds(10));
        int before = commits.size();
        if (!simulation.runUntil(() -> commits.size() > before && isSettled(), RECOVERY_MAX)) {
            throw new AssertionError("no recovery: " + topology + " on " + nodes);
        }
    }

    private void repeat(int millisMax, BooleanSupplier enabled, Runnable action) {
        later(millisMax, () -> {
            if (enabled.getAsBoolean()) {
                action.run();
            }
            repeat(millisMax, enabled, action);
        });
    }

    private void later(int millisMax, Runnable action) {
        simulation.after(Duration.ofMillis(random.between(1, millisMax)), action);
    }

    private boolean hasFaults() {
        return simulation.now().compareTo(FAULTS) < 0;
    }

    private void step(ModelServer server) {
        server.known = random.chance(0.5) ? topology : server.known;
        if (nodes.contains(server.name) || topology.recorded().hasVoterOn(server.name)) {
            server.step(nodes.getFirst().equals(server.name));
        } else {
            server.loseDisk();
        }
    }

    private void coordinate() {
        Topology read = topology;
        List<String> placed = nodes;
        Map<String, Report> reports = new TreeMap<>();
        servers.stream()
                .filter(server -> server.up && !server.paused && !(hasFaults() && random.chance(0.2)))
                .forEach(server -> reports.put(server.name, server.report));
        Set<Coordinator.Timeout> expired = Stream.of(Coordinator.Timeout.values())
                .filter(_ -> random.chance(0.2))
                .collect(Collectors.toSet());
        Set<String> restarted = servers.stream()
                .filter(server -> server.restarted
                        && bug != FailoverScenarios.Bug.TRUSTS_RESTARTED
                        && (damagesDisks || random.chance(0.5)))
                .map(server -> server.name)
                .collect(Collectors.toSet());
        Topology next = decide(reports, expired, new Evidence(restarted, Set.of(), Position.UNKNOWN));
        later(300, () -> {
            if (topology.equals(read) && nodes.equals(placed) && !next.equals(read)) {
                topology = next;
                simulation.note(next.toString());
            }
        });
    }

    private Topology decide(Map<String, Report> reports, Set<Coordinator.Timeout> expired, Evidence evidence) {
        Topology seen = topology;
        if (bug == FailoverScenarios.Bug.NO_INTERSECTION && !seen.elected()) {
            Quorum all = new Quorum(seen.recorded().voters(), servers.size());
            seen = new Topology(
                    seen.epoch(), false, seen.lastPrimary(), "", seen.target(), all, seen.version(), seen.election());
        }
        Topology next = new Coordinator(seen, "eu", Survival.REGION, nodes, reports, evidence)
                .next(expired)
                .topology();
        return bug == FailoverScenarios.Bug.NO_COVERING_QUORUM ? next.withTargetRecorded() : next;
    }

    private void place() {
        List<String> chosen = new ArrayList<>(List.of("eu1", "eu2", "us1", "us2", "ap" + random.between(1, 2)));
        if (random.chance(0.7)) {
            chosen.removeAll(List.of("eu" + random.between(1, 2), "us" + random.between(1, 2)));
        }
        nodes = List.copyOf(chosen);
    }

    private void inject() {
        ModelServer victim = topology.primary()
                .filter(_ -> random.chance(0.5))
                .map(primary -> server(primary.node()))
                .orElseGet(() -> random.pick(servers));
        String fault =
                random.pick(List.of("crash", "pause", "cut", "cut", "lost disk", "move", "switchover", "damage"));
        simulation.fault(fault);
        simulation.note(fault + " " + victim.name);
        switch (fault) {
            case "crash" -> crash(victim);
            case "damage" -> damage(victim);
            case "pause" -> {
                victim.paused = true;
                later(8000, () -> victim.paused = false);
            }
            case "cut" ->
                servers.stream()
                        .filter(other -> !other.equals(victim) && random.chance(0.5))
                        .map(other -> Set.of(victim.name, other.name))
                        .forEach(link -> {
                            cuts.add(link);
                            later(8000, () -> cuts.remove(link));
                        });
            // One at a time: a second could take the last copy of a commit.
            case "lost disk" ->
                Optional.of(victim).filter(_ -> isSettled() && isRepaired()).ifPresent(ModelServer::loseDisk);
            case "move" -> Optional.of(this).filter(_ -> hasAllVoters()).ifPresent(FailoverRun::place);
            default -> topology = topology.elected() ? topology.withSuccessor(victim.name) : topology;
        }
    }

    private void damage(ModelServer victim) {
        if (!damagesDisks || !isSettled() || !isRepaired()) {
            return;
        }
        damaged = victim;
        if (random.chance(0.5)) {
            victim.revertDisk();
        } else {
            victim.truncateWal(1 + random.nextInt(200));
        }
        boolean all = random.chance(0.5);
        for (ModelServer server : servers) {
            server.disconnect(victim);
            if (all || server.equals(victim)) {
                crash(server);
            }
        }
    }

    private boolean isRepaired() {
        return damaged == null || !damaged.restarted || !topology.recorded().hasVoterOn(damaged.name);
    }

    private void crash(ModelServer victim) {
        victim.up = false;
        victim.restarted = true;
        victim.stop();
        later(5000, () -> {
            victim.known = topology;
            victim.up = true;
        });
    }

    private boolean hasAllVoters() {
        return topology.recorded().voters().stream()
                .allMatch(voter -> voter.equals(server(voter.node()).report.replica()));
    }

    private boolean isSettled() {
        return hasAllVoters()
                && !topology.isChangingQuorum()
                && topology.target().voters().stream()
                        .map(Replica::node)
                        .collect(Collectors.toSet())
                        .equals(Set.copyOf(nodes));
    }

    ModelServer server(String name) {
        return servers.stream()
                .filter(server -> server.name.equals(name))
                .findFirst()
                .orElseThrow();
    }

    boolean areConnected(ModelServer one, ModelServer other) {
        return !one.equals(other) && !cuts.contains(Set.of(one.name, other.name));
    }

    void diverged(Topology known, Position end) {
        if (bug == FailoverScenarios.Bug.NONE && damaged == null && known.isContradictedBy(end)) {
            throw new AssertionError(end + " is taken for a loss, but no disk was damaged");
        }
    }

    void promoted(long epoch, List<Position> wal) {
        if (promotions.put(epoch, List.copyOf(wal)) != null) {
            throw new AssertionError("two promotions in epoch " + epoch);
        }
        commits.stream().filter(commit -> commit.timeline() < epoch).forEach(commit -> require(epoch, wal, commit));
    }

    void acknowledged(Position commit) {
        commits.add(commit);
        promotions.tailMap(commit.timeline(), false).forEach((epoch, wal) -> require(epoch, wal, commit));
        if (bug == FailoverScenarios.Bug.NONE
                && isRepaired()
                && hasAllVoters()
                && !topology.isChangingQuorum()
                && topology.epoch() == commit.timeline()
                && servers.stream()
                                .filter(server -> has(server.wal, commit))
                                .map(server -> server.region)
                                .distinct()
                                .count()
                        < 2) {
            throw new AssertionError("only one region has " + commit);
        }
    }

    private static boolean has(List<Position> wal, Position commit) {
        return commit.lsn() < wal.size() && wal.get((int) commit.lsn()).equals(commit);
    }

    private static void require(long epoch, List<Position> wal, Position commit) {
        if (!has(wal, commit)) {
            throw new AssertionError("the primary of epoch " + epoch + " lacks the acknowledged commit " + commit);
        }
    }

    @Override
    public Simulation simulation() {
        return simulation;
    }

    @Override
    public Scenario.Traffic traffic() {
        return new Scenario.Traffic(commits.size(), 0);
    }

    @Override
    public void close() {}
}
