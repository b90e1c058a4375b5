package meridian.store.shard;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import meridian.access.AccessChange;
import meridian.access.AccessConfig;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.Environment;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.raft.Replicator;
import meridian.store.GroupControl;
import meridian.store.MachineFixture;
import meridian.store.MachineThreads;
import meridian.store.ReplicatedStore;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.state.StoreMachine;
import meridian.testkit.SimulatedGroup;

/** Single-replica groups on one node, and a second node that has none and forwards every request. */
final class ShardsFixture implements AutoCloseable {
    private static final NodeId HOLDER = new NodeId("holder");

    final Router router;

    private final Path folder;
    private final StoreConfig config;
    private final Router holder;
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final Map<Integer, GroupControl> groups = new HashMap<>();
    private final Layout layout = new Layout(new ConcurrentHashMap<>(), new ConcurrentHashMap<>(), 0);

    ShardsFixture(Path folder, StoreConfig config) {
        this.folder = folder;
        this.config = config;
        GroupControl system = open(Optional.empty());
        this.holder = router(system);
        this.router = router(system);
    }

    private Router router(GroupControl system) {
        Router created = new Router(
                system,
                () -> layout,
                (_, request, _) -> holder.forwarding().serve(request).thenApply(Outcome::applied),
                config,
                new MachineThreads(config.reads(), Thread.ofVirtual().factory()),
                Environment.ofMachine());
        closers.push(created::close);
        return created;
    }

    private GroupControl open(Optional<KeyRange> shard) {
        Path own = folder.resolve("group-" + groups.size());
        StoreMachine machine = shard.map(range -> StoreMachine.found(
                        own, MachineFixture.SMALL, Machine.disk(), new StoreMachine.Seed(range, List.of())))
                .orElseGet(() -> StoreMachine.open(own, MachineFixture.SMALL, Machine.disk()));
        closers.push(machine::close);
        Replicator log = SimulatedGroup.immediate(machine, Machine.clock());
        closers.push(log::close);
        ReplicatedStore store = ReplicatedStore.openSecondary(
                machine, log, config.withQuota(0), AccessConfig.DEFAULT, Environment.ofMachine());
        closers.push(store::close);
        groups.put(groups.size(), store.control());
        return store.control();
    }

    /** Groups are numbered from 1. Without split keys the space is not sharded. */
    Store space(String name, String... splitKeys) {
        NavigableMap<Bytes, Layout.Group> own = new TreeMap<>();
        for (int i = 0; i <= splitKeys.length; i++) {
            KeyRange range = new KeyRange(
                    Bytes.utf8(i == 0 ? "" : splitKeys[i - 1]), Bytes.utf8(i == splitKeys.length ? "" : splitKeys[i]));
            Layout.Group group = new Layout.Group(groups.size(), range, List.of(HOLDER), false, List.of(), List.of());
            holder.offer(
                    group.number(),
                    Optional.of(open(Optional.of(range).filter(_ -> splitKeys.length > 0))
                            .newServer()));
            layout.groups().put(group.number(), group);
            own.put(range.start(), group);
        }
        Layout.Keyspace space = new Layout.Keyspace(
                groups.size(), name, splitKeys.length > 0, name.startsWith("meridian-"), false, 0, own);
        layout.spaces().put(name, space);
        return new RoutedStore(router, space, config, () -> group(0).access().forKeysOf(name)).as(Caller.ANONYMOUS);
    }

    GroupControl group(int number) {
        return Objects.requireNonNull(groups.get(number));
    }

    /** A space's name is its resource kind. */
    void changeAccess(AccessChange... changes) {
        Stream.of(changes)
                .forEach(change -> MachineFixture.value(
                        group(0).store().accounts().change(change).join()));
        layout.spaces()
                .forEach((name, space) -> MachineFixture.value(new GroupAdmin(router)
                        .adopt(space, group(0).access().forKeysOf(name))
                        .join()));
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
