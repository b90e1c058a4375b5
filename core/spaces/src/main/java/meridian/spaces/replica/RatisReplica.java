package meridian.spaces.replica;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import meridian.base.Environment;
import meridian.base.Invariant;
import meridian.component.NodeContext;
import meridian.net.GroupTransport;
import meridian.raft.Member;
import meridian.raft.RaftConfig;
import meridian.raft.RatisReplicator;
import meridian.raft.Replicator;
import meridian.spaces.SpacesConfig;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.store.GroupControl;
import meridian.store.ReplicatedStore;
import meridian.store.state.StoreMachine;
import org.jspecify.annotations.Nullable;

/** A replica on this node's disk and transport. */
public final class RatisReplica implements Replica {
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final Member self;
    private final RatisReplicator log;
    private final GroupControl control;
    private volatile boolean removed;

    private volatile boolean stopped;
    private volatile boolean contradicted;
    private @Nullable StoreMachine founded;

    /**
     * Unless this node is an initial member or has a log, it waits until another node has the group.
     *
     * @param parents the sealed states that an initial member of their child starts from
     */
    public RatisReplica(
            Space space,
            Group group,
            List<StoreMachine> parents,
            SystemGroup first,
            SpacesConfig config,
            NodeContext node)
            throws InterruptedException {
        Environment ports = node.environment();
        Path folder = SpaceFolder.of(node, group.number());
        Member own = first.raft().self();
        long incarnation = SpaceFolder.incarnation(space, group, first, node, founds -> {
            if (founds && space.replication().sharded()) {
                Invariant.check(parents.size() == group.parents().size(), "a child starts from its parents' states");
                founded = StoreMachine.found(
                        folder.resolve("store"),
                        first.storage(),
                        ports.disk(),
                        new StoreMachine.Seed(group.range(), parents));
            }
        });
        self = new Member(own.node(), incarnation, own.peer(), own.client(), own.metrics(), false);
        List<Member> known = group.founders().stream().anyMatch(self::isSameAs)
                ? group.founders()
                : first.members().stream()
                        .filter(each -> !each.node().equals(own.node()))
                        .toList();
        try {
            StoreMachine machine = founded != null
                    ? founded
                    : StoreMachine.open(folder.resolve("store"), first.storage(), ports.disk());
            closers.push(machine::close);
            GroupTransport links = new GroupTransport(node.links(), group.number());
            closers.push(links::close);
            RaftConfig raft = first.raft()
                    .forGroup(group.number(), folder.resolve("raft"), self, known)
                    .asShard(space.replication().sharded());
            log = RatisReplicator.open(
                    raft, links, machine, ports.clock(), ports.ticker(), ports.disk(), (what, cause) -> {
                        switch (cause) {
                            case Replicator.Removed _ -> removed = true;
                            case Replicator.WritesLost _ -> contradicted = true;
                            case Replicator.Stopped _
                            when !first.catalogue()
                                    .space(space.number())
                                    .orElse(space)
                                    .isEverywhere() -> stopped = true;
                            default -> node.fail("space " + space.name() + ": " + what, cause);
                        }
                    });
            closers.push(log::close);
            // Before the log, which reports each message that arrives while it closes as an error.
            closers.push(links::close);

            ReplicatedStore store =
                    ReplicatedStore.openSecondary(machine, log, first.limits(space, config), first.access(), ports);
            closers.push(store::close);
            control = store.control();
            control.shareTokensOf(first.control());
        } catch (RuntimeException | InterruptedException e) {
            close();
            throw e;
        }
    }

    @Override
    public Member self() {
        return self;
    }

    @Override
    public GroupControl control() {
        return control;
    }

    @Override
    public void setReadLeases(boolean enabled) {
        log.setReadLeases(enabled);
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    @Override
    public boolean hasFoundLostWrites() {
        return contradicted;
    }

    @Override
    public boolean isRemoved() {
        return removed;
    }

    @Override
    public void close() {
        while (!closers.isEmpty()) {
            closers.pop().run();
        }
    }
}
