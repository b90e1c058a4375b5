package meridian.spaces;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import meridian.cluster.Job;
import meridian.cluster.Site;
import meridian.component.NodeContext;
import meridian.paxos.Proposer;
import meridian.server.Refusal;
import meridian.store.GroupControl;
import meridian.store.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the catalogue's groups open on this node. Each group has a virtual thread while it is open. */
final class GroupHost implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupHost.class);
    private static final Duration STEP = Duration.ofSeconds(1);

    /** How long the hosts poll at the shorter interval after the catalogue has changed. */
    private static final Duration SETTLING = Duration.ofSeconds(10);

    private static final Duration OPENING_MAX = Duration.ofSeconds(3);
    private static final Duration RELEASE_MAX = Duration.ofSeconds(5);
    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(true);

    private final SystemGroup first;
    private final SpacesConfig config;
    private final NodeContext node;
    private final ProgressPoller census;
    private final Map<Integer, Thread> threads = new ConcurrentHashMap<>();
    private final Map<Integer, Thread> opening = new ConcurrentHashMap<>();
    private final Map<Integer, Group> served = new ConcurrentHashMap<>();
    private final List<Spaces.Listener> listeners = new ArrayList<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread watcher = Thread.ofVirtual().name("spaces").unstarted(this::watch);
    private final AtomicReference<CountDownLatch> nextChange = new AtomicReference<>(new CountDownLatch(1));
    private volatile long changedAt;
    private volatile boolean severalRegions;

    GroupHost(SystemGroup first, SpacesConfig config, NodeContext node) {
        this.first = first;
        this.config = config;
        this.node = node;
        this.census = new ProgressPoller(node.cluster(), this::progress, SpaceBackup.id(node));
        this.changedAt = node.ports().ticker().nanos();
    }

    /** A space that is open. */
    private record Group(String name, int port, OpenSpace space) {}

    private Job reconcile(Group group) {
        return node.jobs()
                .onLeader(
                        "reconcile-" + group.name,
                        STEP,
                        group.space::controller,
                        term -> group.space.reconcile(first.catalogue(), term).get());
    }

    /** Opens the groups on disk before it returns: a node with corrupt data does not start. */
    void start() throws InterruptedException {
        for (Space space : first.catalogue().spaces()) {
            if (SpaceFolder.hasData(space, first, node)) {
                try {
                    OpenSpace replica = open(space);
                    threads.put(space.number(), host(space, () -> replica));
                } catch (IllegalStateException e) {
                    close();
                    throw new Refusal(advice(space) + ". " + e.getMessage());
                }
            }
        }
        Group group = new Group(Spaces.DEFAULT, 0, new RaftSpace(0, Optional.empty(), first, census));
        served.put(0, group);
        reconcile(group);
        first.control().onCatalogueChange(this::wake);
        watcher.start();
    }

    ProgressPoller census() {
        return census;
    }

    /** Empty while this node cannot serve it. */
    Optional<GroupControl> group(int number) {
        return Optional.ofNullable(served.get(number))
                .map(group -> group.space instanceof RaftSpace raft ? raft.control() : null);
    }

    Optional<OpenSpace> space(int number) {
        return Optional.ofNullable(served.get(number)).map(group -> group.space);
    }

    Optional<Store> store(int number) {
        return space(number).map(OpenSpace::store);
    }

    List<Proposer.Counts> proposers() {
        return progress().values().stream().map(NodeState.Progress::proposer).toList();
    }

    private Map<Integer, NodeState.Progress> progress() {
        Map<Integer, NodeState.Progress> all = new HashMap<>();
        served.forEach((number, group) -> all.put(number, group.space.progress()));
        return all;
    }

    /** Returns false when the node stops. */
    private boolean pause() throws InterruptedException {
        CountDownLatch change = nextChange.get();
        boolean frequent =
                severalRegions || node.ports().ticker().since(changedAt).compareTo(SETTLING) < 0;
        long millis = frequent ? Math.min(config.refresh().toMillis(), STEP.toMillis()) : STEP.toMillis();
        if (closing.getCount() > 0) {
            var _ = change.await(millis, TimeUnit.MILLISECONDS);
        }
        return closing.getCount() > 0;
    }

    /** Wakes all paused threads. */
    private void wake() {
        changedAt = node.ports().ticker().nanos();
        nextChange.getAndSet(new CountDownLatch(1)).countDown();
    }

    private void watch() {
        Site site = node.cluster().self();
        CompletableFuture<?> announcement = DONE;
        Set<Integer> deleted = new HashSet<>();
        try {
            do {
                Catalogue catalogue = first.catalogue();
                severalRegions = catalogue.hasSeveralRegions();
                if (announcement.isDone() && !catalogue.sites().contains(site)) {
                    announcement = new CatalogueChanges(first, config).announce(site);
                }
                Optional<Catalogue> restored = SpaceBackup.pending(catalogue, node);
                if (announcement.isDone() && restored.isPresent()) {
                    announcement = census.take()
                            .thenCompose(
                                    received -> new CatalogueChanges(first, config).restore(restored.get(), received));
                }
                Objects.requireNonNull(served.get(0)).space.refresh(catalogue);
                threads.values().removeIf(thread -> !thread.isAlive());
                for (int number = 1; number <= catalogue.lastNumber(); number++) {
                    if (catalogue.isDeleted(number) && hasEnded(number) && deleted.add(number)) {
                        SpaceFolder.retire(first, node, number);
                    }
                }
                if (announcement.isDone()) {
                    announcement = new CatalogueChanges(first, config).release(deleted);
                }
                catalogue
                        .spaces()
                        .forEach(space -> threads.computeIfAbsent(space.number(), _ -> host(space, () -> open(space))));
            } while (pause());
        } catch (InterruptedException | RuntimeException e) {
            fail("failed to maintain spaces", e);
        }
    }

    /**
     * Completes when no member holds a deleted space of this name, or after a timeout within which running nodes
     * release it.
     */
    CompletableFuture<?> released(String name) {
        long begin = node.ports().ticker().nanos();
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        while (!first.catalogue().holders(name, first.nodes()).isEmpty()
                                && node.ports().ticker().since(begin).compareTo(RELEASE_MAX) < 0
                                && pause()) {
                            LOG.debug("the name {} is not free yet", name);
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                Thread::startVirtualThread);
    }

    /** A replica that waits for other nodes to have the space would otherwise wait forever. */
    private boolean hasEnded(int number) {
        Optional.ofNullable(opening.get(number)).ifPresent(Thread::interrupt);
        return !threads.containsKey(number);
    }

    private String advice(Space space) {
        return "Space " + space.name() + " cannot be used. To resync it from the other nodes, delete spaces/"
                + space.number() + " in the data folder, or: ./meridian up --rejoin "
                + node.links().self();
    }

    private Thread host(Space space, Callable<OpenSpace> opener) {
        return Thread.ofVirtual().name("space-" + space.name()).start(() -> run(space, opener));
    }

    private void run(Space space, Callable<OpenSpace> opener) {
        try {
            if (serve(space, opener.call())) {
                LOG.info("this replica was removed from the group of space {}: recreating it", space.name());
                SpaceFolder.delete(node, space.number());
            }
        } catch (Exception e) {
            if (!first.catalogue().isDeleted(space.number())) {
                fail(advice(space), e);
            }
        }
    }

    private void fail(String what, Exception cause) {
        if (closing.getCount() > 0) {
            node.fail(what, cause);
        }
    }

    /** Returns whether this replica was removed from its group. */
    private boolean serve(Space space, OpenSpace replica) throws InterruptedException {
        try (replica) {
            Group group = new Group(space.name(), first.ownPort(space), replica);
            try (Job _ = reconcile(group)) {
                do {
                    if (replica.knowsUsers(space)) {
                        offer(space.number(), group);
                    }
                    replica.refresh(first.catalogue());
                } while (pause() && !replica.isRemoved() && !first.catalogue().isDeleted(space.number()));
                return replica.isRemoved();
            } finally {
                withdraw(space.number());
            }
        }
    }

    /** On a platform thread: RocksDB verifies every byte, and would pin a carrier thread that long. */
    private OpenSpace open(Space space) throws InterruptedException {
        FutureTask<OpenSpace> task = new FutureTask<>(() -> space.paxos().isPresent()
                ? new PaxosSpace(space, first, config, node, census)
                : new RaftSpace(space.number(), Optional.of(new Replica(space, first, config, node)), first, census));
        opening.put(space.number(), Thread.ofPlatform().name("space-open").start(task));
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getMessage(), e);
        } finally {
            opening.remove(space.number());
        }
    }

    /** Not while a deleted space of the same name is still served. */
    private synchronized void offer(int number, Group group) {
        if (served.values().stream().noneMatch(each -> each.name.equals(group.name))) {
            listeners.forEach(listener -> listener.opened(group.name, group.space.store(), group.port));
            served.put(number, group);
        }
    }

    private synchronized void withdraw(int number) {
        Group group = served.remove(number);
        if (group != null) {
            listeners.forEach(listener -> listener.closing(group.name));
        }
    }

    synchronized void listen(Spaces.Listener listener) {
        listeners.add(listener);
        served.forEach((number, group) -> {
            if (number != 0) {
                listener.opened(group.name, group.space.store(), group.port);
            }
        });
    }

    @Override
    public void close() {
        closing.countDown();
        wake();
        try {
            watcher.join();
            for (Thread thread : threads.values()) {
                while (!thread.join(OPENING_MAX)) {
                    opening.values().forEach(Thread::interrupt);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
