package meridian.backup;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import meridian.backup.repository.BackupWriter;
import meridian.backup.repository.Repository;
import meridian.base.NodeId;
import meridian.cluster.Rpc;
import meridian.component.BackupSource;
import meridian.component.NodeContext;
import meridian.raft.Failures;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets each node upload its own parts of a backup. The backup's node relays those of a node that cannot write to the destination. */
final class PartUploads {
    private static final Logger LOG = LoggerFactory.getLogger(PartUploads.class);

    /** Each upload holds a few copies of a pack in memory. */
    private static final int RELAYS_MAX = 2;

    private static final Duration TIMEOUT_MIN = Duration.ofMinutes(2);
    private static final long SLOWEST_BYTES_PER_SECOND = 1 << 20;

    private final NodeContext node;
    private final BackupState state;
    private final Supplier<BackupConfig> config;
    private final Rpc<Request, BackupWriter.Uploaded> requests;
    private final AtomicLong uploadedBytes = new AtomicLong();
    private final Semaphore relays = new Semaphore(RELAYS_MAX, true);

    private record Request(String task, String kind, BackupSource.Part part) {}

    PartUploads(NodeContext node, BackupState state, Supplier<BackupConfig> config) {
        this.node = node;
        this.state = state;
        this.config = config;
        this.requests = node.cluster()
                .rpc(Rpc.Spec.bulk("backup-upload", Request.class, BackupWriter.Uploaded.class), this::serve);
        node.metrics()
                .observe(() -> uploadedBytes)
                .counter(
                        "meridian.backup.table.bytes",
                        "Bytes of table files that this node has uploaded or relayed to backups",
                        AtomicLong::get);
    }

    /** Returns the uploader for a backup that this node runs. */
    BackupWriter.Uploader of(Task task, Repository repository) {
        Set<String> relayed = ConcurrentHashMap.newKeySet();
        return (kind, part) -> {
            Request request = new Request(task.id(), kind, part);
            try {
                if (!relayed.contains(part.node())) {
                    try {
                        return requests.call(new NodeId(part.node()), request, timeout(part))
                                .get();
                    } catch (ExecutionException e) {
                        LOG.info("Relaying the data of {}: {}", part.node(), Failures.message(e));
                        relayed.add(part.node());
                    }
                }
                return relay(request, repository);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new CancellationException("The backup was interrupted.");
            }
        };
    }

    private Duration timeout(BackupSource.Part part) {
        long rate = config.get().rate();
        return TIMEOUT_MIN.plusSeconds(
                part.bytes() / (rate == 0 ? SLOWEST_BYTES_PER_SECOND : Math.min(rate, SLOWEST_BYTES_PER_SECOND)));
    }

    private BackupWriter.Uploaded relay(Request request, Repository repository) throws InterruptedException {
        relays.acquire();
        try {
            return upload(request, repository);
        } finally {
            relays.release();
        }
    }

    private BackupWriter.Uploaded serve(Request request) {
        Repository repository = new Repository(
                config.get().requireDestination().open(node.environment().disk()), node.encryption());
        Refusal.unless(repository.isAnnounced(request.task), REFUSED, "Its backup.to is another folder or bucket.");
        if (!isRunning(request)) {
            node.state().catchUp();
        }
        return upload(request, repository);
    }

    private boolean isRunning(Request request) {
        return state.task
                .get()
                .filter(task -> task.running() && task.id().equals(request.task))
                .isPresent();
    }

    /** Compression would occupy a carrier of the virtual threads, so it runs on a platform thread. */
    private BackupWriter.Uploaded upload(Request request, Repository repository) {
        BackupSource source = RestoreRun.source(node, request.kind);
        Thread caller = Thread.currentThread();
        Meter meter = new Meter(
                node.environment().ticker(),
                () -> config.get().rate(),
                () -> caller.isInterrupted() || !isRunning(request));
        try {
            BackupWriter.Uploaded uploaded = Tasks.supply(
                            () -> BackupWriter.upload(repository, source, request.part, node.environment(), meter),
                            Tasks.onPlatformThread("backup-upload"))
                    .join();
            uploadedBytes.addAndGet(uploaded.bytes());
            return uploaded;
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
