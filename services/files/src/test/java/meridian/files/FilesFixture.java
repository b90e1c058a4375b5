package meridian.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import meridian.access.Access;
import meridian.access.AuditEntry;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.DiskReserve;
import meridian.base.Encryption;
import meridian.base.Environment;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.ResidencyTable;
import meridian.cluster.Site;
import meridian.files.chunk.Blobs;
import meridian.files.chunk.VolumeFolders;
import meridian.files.chunk.Volumes;
import meridian.files.maintenance.ChunkRepair;
import meridian.files.meta.BodyEncryption;
import meridian.files.meta.Bucket;
import meridian.files.meta.MetaStore;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.WriterEpochs;
import meridian.files.s3.DefaultKeys;
import meridian.files.s3.Quotas;
import meridian.files.s3.RequestLimits;
import meridian.files.s3.S3Access;
import meridian.files.s3.S3Handler;
import meridian.net.LinkStatus;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.s3.Xml;
import meridian.server.Listener;
import meridian.server.Sockets;
import meridian.server.streaming.StreamingServer;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.ReplicatedStore;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.Transaction;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;
import meridian.testkit.SimulatedGroup;

/** Four nodes' volumes, of which three are members, one real store for their metadata, and a port on the first. */
final class FilesFixture implements AutoCloseable, S3Handler.Cluster, S3Access.Users {
    final Map<NodeId, String> members = new ConcurrentHashMap<>();
    final List<Machinery> nodes;
    final ReplicatedStore store;
    final URI endpoint;
    final List<AuditEntry> audit = new CopyOnWriteArrayList<>();

    /** Sees each transaction before the store does. */
    volatile UnaryOperator<Transaction> beforeCommit = UnaryOperator.identity();

    /** Counts the reads of the metadata, and the rows that scans return. */
    final AtomicLong reads = new AtomicLong();

    volatile boolean fsyncLies;
    volatile boolean epochsHidden;

    private final StoreMachine machine;
    private final StreamingServer server;

    FilesFixture(Path folder, Duration maxWait) {
        machine = StoreMachine.open(
                folder.resolve("store"), new StorageConfig(8 << 20, 8 << 20, 1 << 20, 1), Machine.disk());
        store = ReplicatedStore.open(
                machine,
                SimulatedGroup.immediate(machine, Machine.clock()),
                StoreConfig.DEFAULT,
                Machine.clock(),
                Machine.ticker(),
                Machine.randomness());
        nodes = IntStream.range(0, 4)
                .mapToObj(i -> new Machinery(new NodeId("n" + i), folder.resolve("n" + i)))
                .toList();
        IntStream.range(0, 3).forEach(i -> members.put(nodes.get(i).id, "r" + i));
        server = new StreamingServer(
                Listener.bind(Sockets.alone(), "files.listen", new Address("127.0.0.1", 0), Optional.empty(), 1024),
                Machine.ticker(),
                16,
                maxWait,
                new S3Handler(
                        objects(),
                        new S3Access(this, Machine.clock(), UnaryOperator.identity(), DefaultKeys.LOCAL),
                        this,
                        "localhost",
                        new Quotas(objects().buckets(), 0, Optional::empty),
                        new RequestLimits(16, 32 << 20)));
        endpoint = URI.create("http://127.0.0.1:" + server.port());
        objects().buckets().create(new Bucket("box", "", 0, "", Map.of(), Bucket.Usage.NONE));
    }

    ObjectStore objects() {
        return nodes.getFirst().objects;
    }

    static byte[] bytes(int size, long seed) {
        byte[] bytes = new byte[size];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    private interface Interceptor {
        Object call(String method, Object[] arguments, Callable<Object> real) throws Exception;
    }

    private static <T> T around(Class<T> type, T real, Interceptor interceptor) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    try {
                        return interceptor.call(method.getName(), arguments, () -> method.invoke(real, arguments));
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                }));
    }

    private Store observedStore() {
        return around(Store.class, store, (method, arguments, real) -> {
            if (method.equals("transact")) {
                return store.transact(beforeCommit.apply((Transaction) arguments[0]));
            }
            reads.incrementAndGet();
            if (method.equals("scan")) {
                return store.scan((KeyRange) arguments[0], (int) arguments[1]).whenComplete((reply, _) -> {
                    if (reply instanceof Reply.Done<List<KeyValue>> done) {
                        reads.addAndGet(done.value().size());
                    }
                });
            }
            boolean hides = epochsHidden
                    && method.equals("read")
                    && ((RangeQuery) arguments[0]).range().start().toUtf8().startsWith("d/");
            return hides ? store.read(RangeQuery.of(KeyRange.single(Bytes.utf8("nothing")))) : real.call();
        });
    }

    /** A node, which is also its own transport. */
    final class Machinery implements Transport {
        final NodeId id;
        final Path folder;
        volatile boolean cut;
        volatile boolean diskFails;
        ObjectStore objects;
        private Volumes volumes;
        private final Map<Service, Transport.Handler> handlers = new ConcurrentHashMap<>();
        private final Map<Path, Long> synced = new ConcurrentHashMap<>();

        Machinery(NodeId id, Path folder) {
            this.id = id;
            this.folder = folder;
            start();
        }

        private void start() {
            Disk disk = around(
                    Disk.class,
                    Machine.disk(),
                    (method, arguments, real) -> method.equals("create")
                            ? observed((Path) arguments[0], (Disk.Appender) real.call())
                            : real.call());
            volumes = new Volumes(
                    new VolumeFolders(List.of(folder), disk, new DiskReserve(Machine.disk(), folder, 0)),
                    disk,
                    Machine.clock()::unixMillis);
            MetaStore meta = new MetaStore(FilesFixture.this::observedStore, Environment.ofMachine());
            objects = new ObjectStore(
                    meta,
                    new Blobs(
                            volumes,
                            this,
                            () -> ResidencyTable.EMPTY,
                            () -> members.entrySet().stream()
                                    .map(each -> new ClusterMember(
                                            new Site(each.getKey(), each.getValue(), Site.NO_ZONE),
                                            ClusterMember.Liveness.ALIVE,
                                            false,
                                            Optional.of(Duration.ofMillis(
                                                    each.getKey().equals(id) ? 0 : 1))))
                                    .toList()),
                    new WriterEpochs(meta, id, Environment.ofMachine()),
                    Environment.ofMachine(),
                    new BodyEncryption(Encryption.NONE, false));
        }

        private Disk.Appender observed(Path file, Disk.Appender appender) {
            synced.put(file, 0L);
            return around(Disk.Appender.class, appender, (method, _, real) -> {
                if (!method.equals("force")) {
                    return real.call();
                }
                if (diskFails) {
                    throw new UncheckedIOException(new IOException("Input/output error"));
                }
                synced.put(file, fsyncLies ? 0 : Files.size(file));
                return true;
            });
        }

        List<Path> files() {
            return Machine.disk().list(folder).stream()
                    .filter(file -> file.toString().endsWith(".volume"))
                    .toList();
        }

        /** Volumes lose what was not synced. */
        void losePower(Runnable whileDown) {
            volumes.close();
            files().stream()
                    .filter(file -> Machine.disk().size(file) > synced.getOrDefault(file, 0L))
                    .forEach(file -> Machine.disk()
                            .replace(
                                    file,
                                    Machine.disk()
                                            .read(
                                                    file,
                                                    0,
                                                    synced.getOrDefault(file, 0L)
                                                            .intValue())));
            whileDown.run();
            start();
        }

        ChunkRepair.Report upkeep() {
            return new ChunkRepair(objects, volumes, id, Duration.ZERO).run(0);
        }

        /** Runs a pass as the background job does, with no chunk due for a scrub. */
        ChunkRepair.Report pass(Duration grace) {
            return new ChunkRepair(objects, volumes, id, grace).run(Long.MAX_VALUE);
        }

        @Override
        public CompletableFuture<byte[]> call(NodeId peer, Service service, byte[] request, Duration timeout) {
            Machinery other = nodes.get(peer.name().charAt(1) - '0');
            CompletableFuture<byte[]> response = cut || other.cut
                    ? CompletableFuture.failedFuture(new IOException("cut"))
                    : Objects.requireNonNull(other.handlers.get(service)).handle(id, request);
            // No request is in flight when the test continues.
            response.handle((_, _) -> true).join();
            return response;
        }

        @Override
        public void serve(Service service, Transport.Handler handler) {
            handlers.put(service, handler);
        }

        @Override
        public NodeId self() {
            return id;
        }

        @Override
        public Address address() {
            return new Address(id.name(), 0);
        }

        @Override
        public void meet(NodeId peer, Address address) {}

        @Override
        public void forget(NodeId peer) {}

        @Override
        public Runnable onDisconnect(Runnable listener) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<LinkStatus> links() {
            return List.of();
        }

        @Override
        public void close() {
            volumes.close();
        }
    }

    @Override
    public boolean isUsed() {
        return true;
    }

    @Override
    public void open(String bucket) {}

    @Override
    public Xml repair() {
        throw new UnsupportedOperationException("tests run the upkeep themselves");
    }

    @Override
    public void audit(AuditEntry entry) {
        audit.add(entry);
    }

    @Override
    public Access known() {
        return store.control().access();
    }

    @Override
    public boolean catchUp() {
        return true;
    }

    @Override
    public void close() {
        server.close();
        nodes.forEach(Machinery::close);
        store.close();
        machine.close();
    }
}
