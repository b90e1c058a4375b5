package meridian.spaces.backup;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.api.StoreReplies;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.cluster.Cluster;
import meridian.cluster.Rpc;
import meridian.component.BackupSource;
import meridian.component.NodeContext;
import meridian.net.Service;
import meridian.raft.Failures;
import meridian.raft.StateMachine;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.spaces.replica.GroupHost;
import meridian.store.GroupControl;
import meridian.store.Store;
import meridian.store.apply.State;
import meridian.store.rocks.TableFile;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;

/**
 * The checkpoints of replicas that a backup reads. A checkpoint consists of hard links outside the replica's folder. So it takes no
 * space at first, and is not affected by compactions or by the deletion of the replica.
 */
public final class Checkpoints {
    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CLEANUP_INTERVAL = Duration.ofSeconds(10);
    private static final int PIECE_BYTES = 1 << 20;

    private final NodeContext node;
    private final GroupHost host;
    private final Disk disk;
    private final Path root;
    private final Rpc<Create, Created> creations;
    private final Rpc<Read, byte[]> reads;
    private final Rpc<String, Boolean> deletions;
    private final Rpc<String, Boolean> inquiries;

    /** The exports that this node runs. */
    private final Set<String> running = ConcurrentHashMap.newKeySet();

    /** The exports that have checkpoints here, with the nodes that run them. */
    private final Map<String, NodeId> owners = new ConcurrentHashMap<>();

    private record Create(String export, String owner, int group, long revision) {}

    private record Created(List<BackupSource.Part> files) {}

    private record Read(String path, long offset) {}

    /** A node could not provide a checkpoint or one of its files. */
    static final class Unavailable extends IllegalStateException {
        final String node;

        Unavailable(String node, Throwable cause) {
            super(node + ": " + Failures.message(cause), cause);
            this.node = node;
        }
    }

    public Checkpoints(NodeContext node, GroupHost host) {
        this.node = node;
        this.host = host;
        this.disk = node.environment().disk();
        this.root = node.folder().resolve("spaces").resolve("export");
        disk.delete(root);
        Cluster cluster = node.cluster();
        this.creations = cluster.rpc(
                Rpc.Spec.bulk("spaces-checkpoint", Create.class, Created.class),
                request -> Tasks.supply(() -> createHere(request), Tasks.onPlatformThread("space-export"))
                        .join());
        this.reads = cluster.rpc(
                new Rpc.Spec<>(
                        Service.named("spaces-checkpoint-read", Service.Lane.BULK),
                        Rpc.Codec.json(Read.class),
                        new Rpc.Codec<byte[]>(bytes -> bytes, bytes -> bytes)),
                this::readHere);
        this.deletions =
                cluster.rpc(Rpc.Spec.bulk("spaces-checkpoint-delete", String.class, Boolean.class), this::deleteHere);
        this.inquiries =
                cluster.rpc(Rpc.Spec.of("spaces-export-running", String.class, Boolean.class), running::contains);
        node.jobs().every("checkpoints", CLEANUP_INTERVAL, this::cleanUp);
    }

    /** Runs an export under a new ID, and then deletes its checkpoints on all nodes. */
    <T> T during(Function<String, T> work) {
        String export = Long.toHexString(node.environment().randomness().nextLong());
        running.add(export);
        try {
            return work.apply(export);
        } finally {
            running.remove(export);
            deletions.callAll(export, RELEASE_TIMEOUT).join();
        }
    }

    /**
     * Creates a checkpoint on a node, and returns its files. Only those that never change have an identity.
     *
     * @param revision the checkpoint can be rewound to it; 0 if it will not be rewound
     */
    List<BackupSource.Part> create(String export, NodeId on, int group, long revision) {
        return call(creations, on.name(), new Create(export, node.links().self().name(), group, revision))
                .files();
    }

    /** Passes on the content of a file of any node, in pieces. */
    public void read(BackupSource.Part file, Consumer<byte[]> out) {
        for (long offset = 0; offset < file.bytes(); offset += PIECE_BYTES) {
            out.accept(call(reads, file.node(), new Read(file.name(), offset)));
        }
    }

    /** Deletes the link to a file that the backup has, so that its space is freed as soon as the replica drops it too. */
    void release(BackupSource.Part file) {
        call(deletions, file.node(), file.name());
    }

    private static <Q, R> R call(Rpc<Q, R> rpc, String on, Q request) {
        try {
            return rpc.call(new NodeId(on), request, TIMEOUT).get();
        } catch (ExecutionException e) {
            throw new Unavailable(on, e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new CancellationException("The backup was interrupted.");
        }
    }

    private Created createHere(Create request) {
        String title = "the replica of group " + request.group;
        Refusal.unless(
                node.diskAlarm().reserve().available() > 0, REFUSED, "its disk is full, except for node.disk-reserve");
        GroupControl group =
                host.group(request.group).orElseThrow(() -> new Refusal(UNAVAILABLE, title + " is not open"));
        if (request.group == 0) {
            StoreReplies.await(group.catchUp());
        }
        StoreMachine machine = group.machine();
        Refusal.unless(
                Poll.until(CATCH_UP_MAX, () -> isComplete(machine, request.revision)),
                UNAVAILABLE,
                title + " lags behind");
        Path folder = root.resolve(request.export).resolve(Integer.toString(request.group));
        try (StateMachine.Snapshot snapshot = machine.snapshot()) {
            disk.createPrivateFolder(root.resolve(request.export));
            disk.rename(snapshot.folder(), folder);
        } finally {
            owners.put(request.export, new NodeId(request.owner));
        }
        // The deletion of a replica may have removed some of the links before they were moved.
        Refusal.unless(host.group(request.group).equals(Optional.of(group)), UNAVAILABLE, title + " was closed");
        Refusal.unless(
                request.revision == 0 || State.peek(folder, node.encryption()).compacted() <= request.revision,
                UNAVAILABLE,
                title + " was compacted");
        return new Created(disk.list(folder).stream()
                // RocksDB needs neither its diagnostic log nor the copy of its settings.
                .filter(file -> !String.valueOf(file.getFileName()).matches("(OPTIONS|LOG).*"))
                .map(file -> new BackupSource.Part(
                        node.links().self().name(),
                        root.relativize(file).toString(),
                        TableFile.isOne(file) ? TableFile.identity(file, disk) : "",
                        disk.size(file)))
                .toList());
    }

    private static boolean isComplete(StoreMachine machine, long revision) {
        try (View view = machine.view()) {
            Refusal.unless(
                    view.alarms().stream().noneMatch(alarm -> alarm.kind() == Store.Alarm.Kind.CORRUPT),
                    REFUSED,
                    "replicas differ: see meridian alarm");
            return view.closed(KeyRange.ALL) >= revision;
        }
    }

    private byte[] readHere(Read request) {
        Path file = root.resolve(request.path);
        if (request.offset == 0 && TableFile.isOne(file)) {
            Tasks.run(() -> TableFile.verify(file), Tasks.onPlatformThread("space-export"))
                    .join();
        }
        return disk.read(file, request.offset, (int) Math.min(PIECE_BYTES, disk.size(file) - request.offset));
    }

    private boolean deleteHere(String path) {
        owners.remove(path);
        disk.delete(root.resolve(path));
        return true;
    }

    /** Deletes the checkpoints of exports that ended without doing so, and all checkpoints if the disk is full. */
    private void cleanUp() {
        owners.forEach((export, owner) -> {
            boolean wanted = inquiries
                    .call(owner, export, RELEASE_TIMEOUT)
                    .exceptionally(_ ->
                            node.cluster().isMember(owner) && !node.cluster().isDead(owner))
                    .join();
            if (!wanted || node.diskAlarm().reserve().available() <= 0) {
                deleteHere(export);
            }
        });
    }
}
