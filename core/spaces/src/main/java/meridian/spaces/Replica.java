package meridian.spaces;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import meridian.base.Environment;
import meridian.component.NodeContext;
import meridian.net.GroupTransport;
import meridian.raft.Member;
import meridian.raft.RaftConfig;
import meridian.raft.RatisReplicator;
import meridian.raft.Replicator;
import meridian.store.GroupControl;
import meridian.store.ReplicatedStore;
import meridian.store.state.StoreMachine;

/** A space's log and state on this node, while they are open. */
final class Replica implements AutoCloseable {
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final Member self;
    private final GroupControl control;
    private volatile boolean removed;

    /** Unless this node is an initial member or has a log, it waits until another node has the space. */
    Replica(Space space, SystemGroup first, SpacesConfig config, NodeContext node) throws InterruptedException {
        Environment ports = node.ports();
        Path folder = SpaceFolder.of(node, space.number());
        Member own = first.raft().self();
        self = new Member(
                own.node(),
                SpaceFolder.incarnation(space, first, folder, ports, () -> {}),
                own.peer(),
                own.client(),
                own.metrics(),
                false);
        List<Member> known = space.founders().stream().anyMatch(self::isSameAs) ? space.founders() : first.members();
        try {
            StoreMachine machine = StoreMachine.open(folder.resolve("store"), config.storage(), ports.disk());
            closers.push(machine::close);
            GroupTransport links = new GroupTransport(node.links(), space.number());
            closers.push(links::close);
            RaftConfig raft = first.raft().forGroup(space.number(), folder.resolve("raft"), self, known);
            RatisReplicator log = RatisReplicator.open(
                    raft, links, machine, ports.clock(), ports.ticker(), ports.disk(), (what, cause) -> {
                        if (cause instanceof Replicator.Removed) {
                            removed = true;
                        } else {
                            node.fail("space " + space.name() + ": " + what, cause);
                        }
                    });
            closers.push(log::close);

            ReplicatedStore store =
                    ReplicatedStore.openSecondary(machine, log, first.limits(space), first.access(), ports);
            closers.push(store::close);
            control = store.control();
            control.shareTokensOf(first.control());
        } catch (RuntimeException | InterruptedException e) {
            close();
            throw e;
        }
    }

    Member self() {
        return self;
    }

    GroupControl control() {
        return control;
    }

    /** Whether it was removed from the group. */
    boolean isRemoved() {
        return removed;
    }

    @Override
    public void close() {
        while (!closers.isEmpty()) {
            closers.pop().run();
        }
    }
}
