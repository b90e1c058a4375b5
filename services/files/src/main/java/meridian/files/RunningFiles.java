package meridian.files;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import meridian.access.Access;
import meridian.access.AuditEntry;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.command.Json;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.files.chunk.Blobs;
import meridian.files.chunk.Volumes;
import meridian.files.http.StreamingServer;
import meridian.files.meta.MetaStore;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.WriterEpochs;
import meridian.files.s3.S3Access;
import meridian.files.s3.S3Handler;
import meridian.files.upkeep.ChunkUpkeep;
import meridian.files.upkeep.Upkeep;
import meridian.s3.S3Error;
import meridian.s3.Xml;
import meridian.server.HttpPage;
import meridian.server.Refusal;
import meridian.server.Sockets;
import meridian.spaces.Spaces;
import meridian.store.GroupControl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts the parts together on one node. */
final class RunningFiles implements RunningComponent, S3Handler.Cluster, S3Access.Users {
    private static final Logger LOG = LoggerFactory.getLogger(RunningFiles.class);
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final FilesConfig config;
    private final NodeContext node;
    private final GroupControl first;
    private final Spaces spaces;
    private final MetadataSpace metadata;
    private final Volumes volumes;
    private final Upkeep upkeep;
    private final FilesPages pages;
    private final Optional<StreamingServer> server;
    private final LongAdder requests = new LongAdder();
    private final LongAdder failures = new LongAdder();

    /** Anybody can name a key that this node does not know. */
    private final Semaphore lookUps = new Semaphore(8);

    RunningFiles(FilesConfig config, NodeContext node) {
        this.config = config;
        this.node = node;
        String masterKey = config.masterKey()
                .map(file -> Refusal.unlessReadable(
                        "files.master-key", file, node.ports().disk(), RunningFiles::masterKey))
                .orElse("");
        first = node.use(GroupControl.class);
        spaces = node.use(Spaces.class);
        metadata = new MetadataSpace(spaces);
        volumes = new Volumes(node.folder().resolve("files"), node.ports().disk(), config.diskReserve());
        MetaStore meta = new MetaStore(metadata::store);
        ObjectStore objects = new ObjectStore(
                meta,
                new Blobs(volumes, node.links(), this::members),
                new WriterEpochs(meta, node.links().self(), node.ports()),
                node.ports());
        S3Access access = new S3Access(this, node.ports().clock(), key -> key.under(masterKey));
        upkeep = new Upkeep(objects, volumes, node.links(), config.upkeep(), config.grace());
        pages = new FilesPages(
                objects,
                access,
                metadata,
                node,
                config,
                new PendingUploads(node.ports().ticker()));
        server = config.enabled()
                ? listen(new S3Handler(
                        objects, access, this, config.domain(), config.userQuota(), config.requestsMax() / 2))
                : Optional.empty();
        metadata.whenOpened(() -> upkeep.start(node.store()));
        spaces.listen(metadata);
        node.metrics()
                .observe(upkeep::last)
                .counter("meridian.files.requests", "Requests of S3 clients", _ -> requests.doubleValue())
                .counter(
                        "meridian.files.failures",
                        "Requests of S3 clients that were answered with 500 or 503",
                        _ -> failures.doubleValue())
                .gauge(
                        "meridian.files.bytes",
                        "Of the chunks on this node, at the last pass of the upkeep",
                        ChunkUpkeep.Report::liveBytes)
                .gauge(
                        "meridian.files.chunks.missing",
                        "Chunks that this node should have, and could not get",
                        ChunkUpkeep.Report::missing);
    }

    private static String masterKey(byte[] file) {
        String key = Bytes.wrap(file).toUtf8().strip();
        if (key.length() < 32) {
            throw new Refusal("files.master-key needs 32 or more characters, as from `openssl rand -hex 32`.");
        }
        return key;
    }

    private Optional<StreamingServer> listen(S3Handler handler) {
        try {
            return Optional.of(new StreamingServer(
                    Sockets.on(node.loops()),
                    config.port(),
                    node.ports(),
                    config.requestsMax(),
                    PATIENCE,
                    handler.andThen(exchange -> {
                        requests.increment();
                        failures.add(exchange.status() == 500 || exchange.status() == 503 ? 1 : 0);
                    })));
        } catch (UncheckedIOException e) {
            LOG.warn("S3 is not offered: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /** After a start, or without its leader, the first group's state may be old: members and users could be missing. */
    private void requireCurrent() {
        if (first.store().age().filter(age -> age.toMinutes() < 1).isEmpty()) {
            MetaStore.await(first.catchUp());
        }
    }

    private Map<NodeId, String> members() {
        requireCurrent();
        return spaces.regions();
    }

    @Override
    public Access known() {
        requireCurrent();
        return first.access();
    }

    @Override
    public void catchUp() {
        if (lookUps.tryAcquire()) {
            first.catchUp().whenComplete((_, _) -> lookUps.release()).join();
        }
    }

    @Override
    public boolean isUsed() {
        return metadata.exists();
    }

    @Override
    public void open() {
        metadata.open();
    }

    @Override
    public void audit(AuditEntry entry) {
        node.audit().record(entry);
    }

    /** One node after the other, so that the others serve undisturbed. */
    @Override
    public Xml repair() {
        Xml result = new Xml("RepairResult");
        for (NodeId member : new TreeSet<>(members().keySet())) {
            Xml entry = result.child("Node").add("Name", member);
            try {
                ChunkUpkeep.Report report = upkeep.repair(member).get();
                entry.add("Restored", report.restored())
                        .add("Missing", report.missing())
                        .add("Collected", report.collected())
                        .add("Bytes", report.liveBytes());
            } catch (ExecutionException e) {
                entry.add(
                        "Error",
                        String.valueOf(
                                Objects.requireNonNullElse(e.getCause(), e).getMessage()));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw S3Error.ServiceUnavailable.because("The node is stopping.");
            }
        }
        return result;
    }

    @Override
    public Optional<ComponentStatus> status() {
        if (server.isEmpty() && !isUsed()) {
            return Optional.empty();
        }
        ObjectNode details = Json.object();
        server.ifPresent(_ -> details.put("listen", config.port().listen().toString()));
        long bad = Math.max(upkeep.last().missing(), volumes.damaged());
        String trouble =
                bad > 0 ? bad + " chunks are missing or damaged: see `meridian files repair`" : upkeep.trouble();
        String state = isUsed() ? (upkeep.last().liveBytes() >> 20) + " MiB in chunks" : "waiting for its first client";
        return Optional.of(new ComponentStatus(
                trouble.isEmpty(),
                (server.isPresent() ? config.port().url() : "no port") + ": " + (trouble.isEmpty() ? state : trouble),
                details));
    }

    @Override
    public Map<String, HttpPage> pages() {
        return pages.all();
    }

    @Override
    public void close() {
        server.ifPresent(StreamingServer::close);
        upkeep.close();
        volumes.close();
    }
}
