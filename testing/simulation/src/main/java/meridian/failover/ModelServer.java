package meridian.failover;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import meridian.postgres.failover.Position;
import meridian.postgres.failover.Quorum;
import meridian.postgres.failover.Replica;
import meridian.postgres.failover.Report;
import meridian.postgres.failover.Step;
import meridian.postgres.failover.Topology;
import org.jspecify.annotations.Nullable;

/** A node with a model of PostgreSQL, which executes the real {@link Step}s. A WAL record is its own position. */
final class ModelServer {
    final String name;
    final String region;
    final List<Position> wal = new ArrayList<>();
    boolean up = true;
    boolean paused;

    /** Whether it has not caught up with a primary since it crashed. */
    boolean restarted;

    Topology known;
    Report report = new Report(null, 0, Report.Role.STARTING, Position.UNKNOWN);

    private final FailoverRun run;
    private final Map<String, Integer> flushed = new TreeMap<>();
    private @Nullable Replica replica;
    private int copies;
    private long joined;
    private long promoted;
    private Optional<Position> fenced = Optional.empty();
    private @Nullable Topology upstream;
    private Quorum quorum = new Quorum(List.of(), 2);
    private int acknowledged;
    private int barrier;
    private long barrierVersion;
    private long candidacy;
    private Disk snapshot = new Disk(List.of(), null, 0);

    private record Disk(List<Position> wal, @Nullable Replica replica, long joined) {}

    ModelServer(FailoverRun run, String name, String region, Topology known) {
        this.run = run;
        this.name = name;
        this.region = region;
        this.known = known;
    }

    void stop() {
        promoted = 0;
        candidacy = 0;
        fenced = Optional.empty();
        upstream = null;
        flushed.clear();
        publish(Report.Role.STARTING);
    }

    void loseDisk() {
        boolean remembers = run.bug == FailoverScenarios.Bug.EMPTY_DISK_VOTES && replica != null;
        wal.subList(remembers ? 1 : 0, wal.size()).clear();
        replica = remembers ? replica : null;
        stop();
    }

    void takeSnapshot() {
        snapshot = new Disk(List.copyOf(wal), replica, joined);
    }

    void revertDisk() {
        wal.clear();
        wal.addAll(snapshot.wal);
        replica = snapshot.replica;
        joined = snapshot.joined;
    }

    void truncateWal(int records) {
        wal.subList(Math.min(wal.size(), Math.max(1, wal.size() - records)), wal.size())
                .clear();
    }

    /** A primary forgets what a standby has flushed when their connection ends. */
    void disconnect(ModelServer standby) {
        flushed.keySet().removeIf(id -> id.startsWith(standby.name));
    }

    private void publish(Report.Role role) {
        if (role == Report.Role.FENCED && !known.elected()) {
            candidacy = known.epoch();
        }
        report = new Report(replica, known.epoch(), role, wal.isEmpty() ? Position.UNKNOWN : wal.getLast());
    }

    void step(boolean first) {
        Step step = replica == null
                ? Step.withoutData(known, name, first)
                : Step.next(
                        known,
                        new Step.Local(
                                replica,
                                promoted,
                                joined,
                                fenced,
                                run.bug == FailoverScenarios.Bug.NO_RESIGN ? known.epoch() : candidacy));
        switch (step) {
            case WAIT -> publish(fenced.isPresent() ? Report.Role.FENCED : Report.Role.STARTING);
            case INITIALIZE -> create(List.of(new Position(1, 0)));
            case CLONE -> primaryOf(known).ifPresent(primary -> create(primary.wal));
            case FENCE -> {
                upstream = run.bug == FailoverScenarios.Bug.NO_FENCE ? upstream : null;
                fenced = Optional.of(wal.getLast());
                publish(Report.Role.FENCED);
            }
            case PROMOTE -> promote();
            case RESIGN -> publish(Report.Role.STARTING);
            case LEAD -> lead();
            case DEMOTE -> stop();
            case JOIN -> primaryOf(known).ifPresent(this::join);
            case FOLLOW -> {
                fenced = Optional.empty();
                upstream = known;
                publish(primaryOf(known).isPresent() ? Report.Role.STANDBY : Report.Role.STARTING);
            }
        }
    }

    private Optional<ModelServer> primaryOf(Topology topology) {
        return topology.primary()
                .map(primary -> run.server(primary.node()))
                .filter(primary -> primary.promoted == topology.epoch() && run.areConnected(this, primary));
    }

    private void create(List<Position> records) {
        wal.addAll(records);
        replica = new Replica(name, region, name + "-" + ++copies);
    }

    private void join(ModelServer primary) {
        if (!primary.wal.contains(wal.getLast()) && run.bug != FailoverScenarios.Bug.NO_REWIND) {
            run.diverged(known, wal.getLast());
            wal.clear();
            wal.addAll(primary.wal);
            stop();
        }
        joined = known.epoch();
    }

    private void promote() {
        promoted = known.epoch();
        restarted = false;
        upstream = null;
        run.promoted(promoted, wal);
        acknowledged = wal.size();
        wal.add(new Position(promoted, wal.size()));
        lead();
    }

    private void lead() {
        quorum = known.target();
        if (barrierVersion != known.version()) {
            barrierVersion = known.version();
            barrier = wal.size();
        }
        report = new Report(
                replica,
                promoted,
                Report.Role.PRIMARY,
                wal.getLast(),
                quorum.isMetBy(having(barrier)) ? barrierVersion : 0,
                having(wal.size() - 10),
                List.of());
    }

    private List<String> having(int records) {
        return flushed.entrySet().stream()
                .filter(each -> each.getValue() >= records)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** What PostgreSQL does by itself, also while its node lags. */
    void work(int records) {
        if (promoted > 0) {
            wal.add(new Position(promoted, wal.size()));
            while (acknowledged < wal.size()
                    && (run.bug == FailoverScenarios.Bug.ASYNC_COMMIT || quorum.isMetBy(having(acknowledged + 1)))) {
                run.acknowledged(wal.get(acknowledged++));
            }
        } else if (upstream != null) {
            primaryOf(upstream).ifPresent(primary -> {
                wal.addAll(primary.wal.subList(
                        Math.min(wal.size(), primary.wal.size()), Math.min(wal.size() + records, primary.wal.size())));
                restarted = restarted && wal.size() < primary.wal.size();
                primary.flushed.put(Objects.requireNonNull(replica).id(), wal.size());
            });
        }
    }
}
