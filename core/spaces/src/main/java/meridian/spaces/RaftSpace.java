package meridian.spaces;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Disk;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.store.GroupControl;
import meridian.store.Store;

/** A member of a Raft group. */
final class RaftSpace implements OpenSpace {
    private final Optional<Replica> replica;
    private final Member self;
    private final GroupControl control;
    private final Reconciler reconciler;
    private CompletableFuture<?> refresh = CompletableFuture.completedFuture(true);

    /** @param replica empty for the system group, which the node opens and closes */
    RaftSpace(int number, Optional<Replica> replica, SystemGroup first, ProgressPoller census) {
        this.replica = replica;
        this.self = replica.map(Replica::self).orElse(first.raft().self());
        this.control = replica.map(Replica::control).orElse(first.control());
        this.reconciler = new Reconciler(number, control, first, census);
    }

    GroupControl control() {
        return control;
    }

    @Override
    public Store store() {
        return control.store();
    }

    @Override
    public NodeState.Progress progress() {
        return new NodeState.Progress(
                self.incarnation(), store().group().applied().index());
    }

    @Override
    public boolean knowsUsers(Space space) {
        return control.access().revision() >= space.accessRevision();
    }

    @Override
    public void refresh(Catalogue catalogue) {
        if (refresh.isDone() && (store().age().isEmpty() || catalogue.hasSeveralRegions())) {
            refresh = control.catchUp();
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
    public void export(Disk.Appender out, Disk disk) {
        SpaceBackup.write(control, out, disk);
    }

    @Override
    public boolean isRemoved() {
        return replica.filter(Replica::isRemoved).isPresent();
    }

    @Override
    public void close() {
        replica.ifPresent(Replica::close);
    }
}
