package meridian.spaces.paxos;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import meridian.access.Access;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.base.Verdict;
import meridian.component.NodeContext;
import meridian.component.ReplicaVerifier;
import meridian.net.GroupTransport;
import meridian.paxos.AcceptorId;
import meridian.paxos.Change;
import meridian.paxos.Configuration;
import meridian.paxos.Content;
import meridian.paxos.Proposer;
import meridian.paxos.TombstoneSweep;
import meridian.raft.Replicator;
import meridian.spaces.SpaceBackup;
import meridian.spaces.SpacesConfig;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.health.Census;
import meridian.spaces.health.NodeState;
import meridian.spaces.placement.CatalogueChanges;
import meridian.spaces.replica.OpenSpace;
import meridian.spaces.replica.SpaceFolder;
import meridian.store.RegisterStore;
import meridian.store.Registers;
import meridian.store.Store;
import meridian.store.rocks.RocksRegisters;

/** Each node has a proposer, and an acceptor that stays empty unless the catalogue names it. */
public final class PaxosSpace implements OpenSpace, Registers {
    private static final long PROPOSER_BYTES_MAX = 16 << 20;
    private static final int WRITERS_MAX = 16;

    /** For the rate of verification, the round for a key counts as this many bytes. */
    private static final int ROUND_BYTES = 8 << 10;

    private static final int ROUNDS_AT_ONCE = 16;

    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(true);

    private final Space space;
    private final SystemGroup first;
    private final SpacesConfig config;
    private final long incarnation;
    private final GroupTransport links;
    private final AcceptorThread acceptor;
    private final ProposerThread thread;
    private final Proposer proposer;
    private final AcceptorChanges changes;
    private final Store store;
    private final Supplier<Access> access;
    private volatile boolean hasQuorum = true;
    private final Disk disk;
    private final Path usedMarker;
    private boolean removed;
    private CompletableFuture<?> catchingUp = DONE;
    private CompletableFuture<?> probe = DONE;

    public PaxosSpace(
            Space space, Group group, SystemGroup first, SpacesConfig config, NodeContext node, Census census) {
        this.space = space;
        this.first = first;
        this.config = config;
        Path folder = SpaceFolder.of(node, space.number());
        this.disk = node.environment().disk();
        this.usedMarker = folder.resolve(SpaceFolder.ACCEPTOR);
        Consumer<Throwable> fatal = cause -> node.fail("space " + space.name(), cause);
        incarnation = SpaceFolder.incarnation(
                space,
                group,
                first,
                node,
                _ -> RocksRegisters.create(
                        folder, first.storage(), node.environment().disk()));
        acceptor = new AcceptorThread(
                incarnation,
                new RocksRegisters(folder, first.storage(), node.environment().disk()),
                fatal);
        links = new GroupTransport(node.links(), space.number());
        links.serve(AcceptorThread.SERVICE, (_, batch) -> acceptor.respond(batch));
        thread = new ProposerThread(
                space.paxos().orElseThrow(), links, acceptor, node.environment(), config.paxosRequestsMax(), fatal);
        node.watchdog().watch("spaces", "paxos-acceptor", acceptor.executor());
        node.watchdog().watch("spaces", "paxos-proposer", thread.executor());
        proposer = new Proposer(
                thread, new Proposer.Limits(first.store().requests().timeout(), WRITERS_MAX, PROPOSER_BYTES_MAX));
        changes = new AcceptorChanges(space.number(), new CatalogueChanges(first, config), census, this::migrate);
        access = first.accessTo(space);
        store = new RegisterStore(this, first.control().store(), first.limits(space, config));
        sweepLater();
    }

    private Optional<AcceptorId> self(Configuration configuration) {
        return configuration.all().stream()
                .filter(each -> each.node().equals(links.self()) && each.incarnation() == incarnation)
                .findFirst();
    }

    /** With jitter, so that acceptors do not conflict. */
    private void sweepLater() {
        Duration age = config.paxosTombstones();
        thread.after(
                Duration.ofMillis((long) (age.toMillis() * (1 + thread.nextDouble()))),
                () -> self(thread.configuration())
                        .ifPresentOrElse(
                                self -> new TombstoneSweep(thread, self, age, this::sweepLater).start(),
                                this::sweepLater));
    }

    private CompletableFuture<Outcome<Optional<KeyRange>>> migrate(Configuration joint, KeyRange range) {
        thread.learn(joint);
        return thread.request(then -> proposer.migrate(range, rest -> then.accept(Outcome.applied(rest))));
    }

    @Override
    public CompletableFuture<Outcome<Change.Applied>> change(Bytes key, Change change) {
        return thread.request(then -> proposer.change(key, change, then));
    }

    @Override
    public CompletableFuture<Outcome<Content>> read(Bytes key) {
        return thread.request(then -> proposer.read(key, then));
    }

    @Override
    public CompletableFuture<Outcome<Proposer.Page>> list(KeyRange range) {
        return thread.request(then -> proposer.list(range, then));
    }

    public boolean isAcceptor() {
        return self(thread.configuration()).isPresent();
    }

    /** Compares and repairs all keys. Blocks. It ends early if an acceptor is down. */
    public ReplicaVerifier.Finding verify(long bytesPerSecond) throws InterruptedException, ExecutionException {
        Set<String> agreeing = thread.configuration().acceptors().stream()
                .map(each -> each.node().name())
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> differing = new TreeSet<>();
        long bytes = 0;
        boolean failed = false;
        Optional<KeyRange> rest = Optional.of(KeyRange.ALL);
        while (!failed
                && rest.isPresent()
                && list(rest.get()).get() instanceof Outcome.Applied<Proposer.Page>(Proposer.Page page)) {
            for (Outcome<Proposer.Verified> outcome : verify(page.keys())) {
                if (outcome
                        instanceof Outcome.Applied<Proposer.Verified>(Proposer.Verified(Verdict verdict, int size))) {
                    differing.addAll(verdict.differing());
                    agreeing.removeIf(node -> !verdict.differing().isEmpty()
                            && !verdict.agreeing().contains(node));
                    bytes += ROUND_BYTES + size;
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(ROUND_BYTES + size) / bytesPerSecond);
                } else {
                    failed = true;
                }
            }
            rest = page.rest();
        }
        boolean inconclusive = (failed || rest.isPresent()) && differing.isEmpty();
        return new ReplicaVerifier.Finding(
                space.number(),
                new Verdict(inconclusive ? List.of() : List.copyOf(agreeing), List.copyOf(differing)),
                bytes);
    }

    private List<Outcome<Proposer.Verified>> verify(List<Bytes> keys) {
        return keys.stream()
                .gather(Gatherers.mapConcurrent(
                        ROUNDS_AT_ONCE,
                        key -> thread.<Proposer.Verified>request(then -> proposer.verify(key, then))
                                .join()))
                .toList();
    }

    @Override
    public Access access() {
        return access.get();
    }

    @Override
    public long bytes() {
        return thread.bytes();
    }

    @Override
    public boolean hasQuorum() {
        return hasQuorum;
    }

    @Override
    public Store store() {
        return store;
    }

    @Override
    public NodeState.Progress progress() {
        return new NodeState.Progress(incarnation, 0, proposer.counts());
    }

    /** After a start, the system group's state may be stale until it has seen a leader. */
    @Override
    public boolean knowsUsers(Space space) {
        return first.control().store().age().isPresent();
    }

    @Override
    public void refresh(Catalogue catalogue) {
        catalogue.space(space.number()).flatMap(Space::paxos).ifPresent(known -> {
            thread.learn(known);
            if (self(known).isEmpty()) {
                acceptor.retire(known.epoch());
                removed = !catalogue
                                .space(space.number())
                                .orElseThrow()
                                .residency(KeyRange.ALL)
                                .allows(catalogue.region(first.self()))
                        && disk.exists(usedMarker);
            } else if (!disk.exists(usedMarker)) {
                disk.replace(usedMarker, new byte[0]);
            }
        });
        if (catchingUp.isDone()
                && first.control()
                        .store()
                        .age()
                        .filter(age -> age.toSeconds() < 1)
                        .isEmpty()) {
            catchingUp = first.control().catchUp();
        }
        if (probe.isDone()) {
            probe = list(KeyRange.single(Bytes.EMPTY))
                    .thenAccept(outcome -> hasQuorum = !(outcome instanceof Outcome.NotApplied<?> failed
                            && failed.refusal() == Outcome.Refusal.NO_LEADER));
        }
    }

    @Override
    public Replicator.Status controller() {
        return first.control().store().group();
    }

    @Override
    public CompletableFuture<?> reconcile(Catalogue catalogue, long term) {
        return changes.step(catalogue);
    }

    /** The files of a former acceptor still have its deleted keys, so outside the residency the whole folder is deleted. */
    @Override
    public boolean isRemoved() {
        return removed;
    }

    /** Writes the rows of a backup. */
    public void export(Consumer<byte[]> out) {
        SpaceBackup.write(this, out);
    }

    @Override
    public void close() {
        links.close();
        thread.close();
        acceptor.close();
    }
}
