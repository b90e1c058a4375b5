package meridian.spaces.replica;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.paxos.Proposer;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.health.NodeState;
import meridian.store.GroupControl;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.shard.Recovery;
import meridian.store.shard.ReplicaServer;

/** A member of a Raft group. */
public final class RaftSpace implements OpenSpace {
    /** A replica that has had no leader for this long may have been removed without noticing. */
    private static final Duration SUSPICIOUS = Duration.ofSeconds(3);

    private final int number;
    private final Optional<Replica> replica;
    private final GroupContext context;
    private final Member self;
    private final GroupControl control;
    private final ReplicaServer server;
    private final Recovery recovery;
    private final Reconciler reconciler;
    private CompletableFuture<?> refresh = CompletableFuture.completedFuture(true);
    private CompletableFuture<?> membershipCheck = refresh;
    private long ledAt;
    private volatile boolean assigned;
    private volatile boolean removed;
    private volatile boolean stopped;
    private volatile boolean reopening;

    /** @param replica empty for the system group, which the node opens and closes */
    public RaftSpace(int number, Optional<Replica> replica, GroupContext context) {
        this.number = number;
        this.replica = replica;
        this.context = context;
        this.self = replica.map(Replica::self).orElse(context.first().raft().self());
        this.control = replica.map(Replica::control).orElse(context.first().control());
        this.server = control.newServer();
        this.recovery = new Recovery(context.router(), number, control.machine()::shard);
        this.reconciler = new Reconciler(number, control, context, recovery);
        this.ledAt = context.ticker().nanos();
    }

    public GroupControl control() {
        return control;
    }

    @Override
    public Store store() {
        return control.store();
    }

    @Override
    public NodeState.Progress progress() {
        return new NodeState.Progress(
                self.incarnation(),
                // It then counts as not ready, and is not made the leader.
                control.machine().isDiverged()
                        ? -1
                        : control.machine().applied().index(),
                Proposer.Counts.NONE,
                assigned ? Optional.of(server.report(false, recovery.isStalled())) : Optional.empty());
    }

    /** A shard's replica that has no state yet does not know its range either. */
    @Override
    public boolean knowsUsers(Space space) {
        return control.access().revision() >= space.accessRevision()
                && (!space.replication().sharded()
                        || control.machine().shard().range().isPresent());
    }

    @Override
    public void refresh(Catalogue catalogue) {
        Replicator.Status status = controller();
        if (status.role() == Role.LEADER) {
            recovery.step();
        }
        Optional<Group> entry = catalogue.group(number);
        boolean readLeases =
                entry.map(catalogue::spaceOf).filter(Space::hasReadLeases).isPresent();
        replica.ifPresent(own -> own.setReadLeases(readLeases));
        assigned =
                entry.filter(group -> !catalogue.spaceOf(group).isEverywhere()).isPresent();
        boolean wanted = !assigned || catalogue.votersOf(number).contains(self.node());
        boolean serves =
                entry.map(group -> knowsUsers(catalogue.spaceOf(group))).orElse(true)
                        && replica.filter(Replica::isStopped).isEmpty()
                        && !control.machine().isDiverged()
                        && status.members().stream()
                                .anyMatch(member -> member.isSameAs(self) && (!assigned || !member.learner()));
        context.router().offer(number, Optional.of(server).filter(_ -> serves));
        if (assigned) {
            checkMembership(status, wanted);
        }
        if (refresh.isDone() && (store().age().isEmpty() || catalogue.hasSeveralRegions())) {
            refresh = control.catchUp();
        }
    }

    /** Only the group itself knows whether it still needs this replica. The catalogue may be ahead of it, or behind. */
    private void checkMembership(Replicator.Status status, boolean wanted) {
        boolean joining = status.applied().index() < 0;
        if (joining
                || (status.leader().isPresent() && status.sinceLeaderContact().compareTo(SUSPICIOUS) < 0)) {
            ledAt = context.ticker().nanos();
        }
        boolean logStopped = replica.filter(Replica::isStopped).isPresent();
        if (membershipCheck.isDone()
                && (!wanted || logStopped || context.ticker().since(ledAt).compareTo(SUSPICIOUS) > 0)) {
            membershipCheck = context.admin().members(number).thenAccept(reply -> {
                removed = reply instanceof Reply.Done<List<Member>> members
                        && members.value().stream().noneMatch(self::isSameAs);
                stopped = logStopped;
            });
        }
    }

    @Override
    public Replicator.Status controller() {
        return store().group();
    }

    @Override
    public CompletableFuture<?> reconcile(Catalogue catalogue, long term) {
        return reconciler.step(catalogue, term);
    }

    @Override
    public boolean isRemoved() {
        return removed || replica.filter(Replica::isRemoved).isPresent();
    }

    @Override
    public boolean isStopped() {
        return stopped || reopening || replica.map(Replica::hasFoundLostWrites).orElse(false);
    }

    /** Makes its host close it and open it again. */
    public void reopen() {
        reopening = true;
    }

    @Override
    public void close() {
        context.router().offer(number, Optional.empty());
        server.close();
        replica.ifPresent(Replica::close);
    }
}
