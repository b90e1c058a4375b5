package meridian.files;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.access.AuditEntry;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.ResourceId;
import meridian.component.BackupSource;
import meridian.component.Buckets;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.ObjectSource;
import meridian.component.PendingRestore;
import meridian.component.ResourceImpact;
import meridian.component.RunningComponent;
import meridian.component.SingleSignOn;
import meridian.component.Startup;
import meridian.files.chunk.BlobOwner;
import meridian.files.chunk.Blobs;
import meridian.files.chunk.VolumeFolders;
import meridian.files.chunk.Volumes;
import meridian.files.maintenance.ChunkRepair;
import meridian.files.maintenance.Maintenance;
import meridian.files.maintenance.Notifier;
import meridian.files.meta.BodyEncryption;
import meridian.files.meta.MetaStore;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.WriterEpochs;
import meridian.files.s3.DefaultKeys;
import meridian.files.s3.Quotas;
import meridian.files.s3.RequestLimits;
import meridian.files.s3.S3Access;
import meridian.files.s3.S3Handler;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.s3.Xml;
import meridian.server.AdminHandler;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.streaming.StreamingServer;
import meridian.spaces.Spaces;
import meridian.store.GroupControl;
import org.jspecify.annotations.Nullable;

/** Wires up the object storage on one node. */
final class RunningFiles implements RunningComponent, S3Handler.Cluster, S3Access.Users {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    private final FilesConfig config;
    private final NodeContext node;
    private final GroupControl first;

    private final MetadataSpace metadata;
    private final MetaStore meta;
    private final VolumeFolders folders;
    private final Volumes volumes;
    private final Maintenance upkeep;
    private final Notifier notifier;
    private final FilesPages pages;
    private final BucketSource backups;
    private final BucketImpact impact;
    private final BucketResidency residency;
    private final Optional<StreamingServer> server;
    private final LongAdder requests = new LongAdder();
    private final LongAdder failures = new LongAdder();

    /** Any client can send an access key that this node does not know. */
    private final Semaphore lookUps = new Semaphore(8);

    private final Thread opener = Tasks.service("files-open", this::openAtStart);
    /** @param bytes of this node's chunks, at the last repair pass */
    record Details(@Nullable String listen, long bytes) {}

    RunningFiles(FilesConfig config, NodeContext node) {
        this.config = config;
        this.node = node;
        String masterKey = config.masterKey()
                .map(file -> Refusal.unlessReadable(
                        "files.master-key", file, node.environment().disk(), RunningFiles::masterKey))
                .orElse("");
        first = node.group();
        Spaces spaces = node.services().use(Spaces.class);
        metadata = new MetadataSpace(spaces);
        folders = new VolumeFolders(
                Stream.concat(
                                Stream.of(node.folder().resolve("files")),
                                config.extraFolders().stream()
                                        .map(folder -> folder.resolve(
                                                node.links().self().name())))
                        .toList(),
                node.environment().disk(),
                node.diskAlarm().reserve());
        volumes = new Volumes(
                folders, node.environment().disk(), node.environment().clock()::unixMillis);
        meta = new MetaStore(metadata::store, node.environment());
        ObjectStore objects = new ObjectStore(
                meta,
                new Blobs(volumes, node.links(), node.residencies()::table, this::members),
                new WriterEpochs(meta, node.links().self(), node.environment()),
                node.environment(),
                new BodyEncryption(node.encryption(), false));
        S3Access access = new S3Access(
                this,
                node.environment().clock(),
                key -> key.under(masterKey),
                new DefaultKeys(config.extraKeys(), config.port().isOpen()));
        residency = new BucketResidency(node, objects, volumes);
        node.api().addFlows(table -> isUsed() ? residency.flows(table) : Stream.empty());
        backups = new BucketSource(node, objects, metadata, residency);
        upkeep = new Maintenance(objects, volumes, node, config.upkeep(), config.grace());
        impact = new BucketImpact(
                node.cluster(), objects, () -> upkeep.isRepaired() && !upkeep.hasUnreportedGaps() && badChunks() == 0);
        pages = new FilesPages(
                objects,
                access,
                metadata,
                node,
                config,
                new PendingUploads(node.environment().ticker()));
        server = config.startup() != Startup.NEVER
                ? Optional.of(listen(new S3Handler(
                        objects,
                        access,
                        this,
                        config.domain(),
                        new Quotas(objects.buckets(), config.userQuota(), node.diskAlarm()::refusal),
                        new RequestLimits(config.requestsMax(), config.memory()))))
                : Optional.empty();
        notifier = new Notifier(metadata::store, upkeep::notifyTopics);
        metadata.onReopen(notifier::trigger);
        metadata.whenOpened(() -> {
            volumes.watch(node.watchdog());
            upkeep.start(metadata::group);
            residency.start();
            notifier.start(node.jobs(), metadata::group);
        });
        spaces.listen(metadata);
        BucketResource buckets = new BucketResource(objects, metadata, residency, node);
        server.ifPresent(_ -> node.api().serve(buckets));
        node.services().offer(BucketResource.class, buckets);
        node.services().offer(ObjectSource.class, new LocalObjects(objects, metadata));
        server.ifPresent(
                _ -> node.services().offer(Buckets.class, new LocalBuckets(objects, metadata, access, config.port())));
        if (config.startup() == Startup.ALWAYS) {
            opener.start();
        }
        node.metrics()
                .observe(upkeep::last)
                .counter("meridian.files.requests", "S3 requests", _ -> requests.doubleValue())
                .counter(
                        "meridian.files.failures",
                        "S3 requests that failed with 500 or 503",
                        _ -> failures.doubleValue())
                .gauge(
                        "meridian.files.bytes",
                        "Size of the chunks on this node at the last maintenance pass",
                        ChunkRepair.Report::liveBytes)
                .gauge(
                        "meridian.files.chunks.missing",
                        "Chunks that this node should have but could not fetch",
                        ChunkRepair.Report::missing);
    }

    /** Electing the cluster's first leader may take a long time. */
    private void openAtStart() {
        while (!isUsed() && !Thread.currentThread().isInterrupted()) {
            metadata.open();
        }
    }

    private static String masterKey(byte[] file) {
        String key = Bytes.wrap(file).toUtf8().strip();
        if (key.length() < 32) {
            throw new Refusal(REFUSED, "files.master-key needs 32 or more characters, as from `openssl rand -hex 32`.");
        }
        return key;
    }

    private StreamingServer listen(S3Handler handler) {
        return new StreamingServer(
                node.listeners().bind(config.port(), StreamingServer.CONNECTIONS_MAX),
                node.environment().ticker(),
                config.requestsMax(),
                READ_TIMEOUT,
                handler.andThen(exchange -> {
                    requests.increment();
                    failures.add(exchange.status() == 500 || exchange.status() == 503 ? 1 : 0);
                }));
    }

    /**
     * After a start, or without a leader, the system group's state may be stale: members and users could be missing.
     */
    private void requireCurrent() {
        if (first.store().age().filter(age -> age.toMinutes() < 1).isEmpty()) {
            meta.await(first.catchUp());
        }
    }

    private List<ClusterMember> members() {
        requireCurrent();
        return upkeep.members();
    }

    @Override
    public Access known() {
        requireCurrent();
        return first.access();
    }

    @Override
    public boolean catchUp() {
        return lookUps.tryAcquire()
                && node.access()
                        .catchUp()
                        .whenComplete((_, _) -> lookUps.release())
                        .join();
    }

    @Override
    public boolean isUsed() {
        return metadata.exists();
    }

    @Override
    public void open(String bucket) {
        S3Error.ServiceUnavailable.unless(!node.restore().isPending(BucketSource.KIND, bucket), PendingRestore.MESSAGE);
        metadata.open();
    }

    @Override
    public Optional<SingleSignOn> singleSignOn() {
        return node.services().find(SingleSignOn.class);
    }

    @Override
    public void audit(AuditEntry entry) {
        node.audit().record(entry);
    }

    @Override
    public Optional<String> residencyRefusal(ObjectName name) {
        return node.residencies().strictRefusal(BlobOwner.resourceOf(name));
    }

    @Override
    public String loggable(ObjectName name) {
        return node.residencies().loggable(BlobOwner.resourceOf(name), name.toString());
    }

    @Override
    public Collection<ResourceId> storedResources() {
        return isUsed() ? residency.stored() : List.of();
    }

    /** One node at a time, so that the others serve undisturbed. */
    @Override
    public Xml repair() {
        Xml result = new Xml("RepairResult");
        requireCurrent();
        for (ClusterMember member : upkeep.holders()) {
            Xml entry = result.child("Node").add("Name", member.node());
            try {
                ChunkRepair.Report report = upkeep.repair(member).get();
                entry.add("Restored", report.restored())
                        .add("Missing", report.missing())
                        .add("Collected", report.collected())
                        .add("Bytes", report.liveBytes());
            } catch (ExecutionException e) {
                entry.add("Error", Tasks.messageOf(e));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw S3Error.ServiceUnavailable.because("The node is stopping.");
            }
        }
        return result;
    }

    @Override
    public Optional<ComponentStatus> status() {
        Details details = new Details(
                server.map(_ -> config.port().listen().toString()).orElse(null),
                upkeep.last().liveBytes());
        ComponentStatus status = summarize(server.isPresent() ? config.port().url() + ": " : "no port: ")
                .withDetails(details);
        return Optional.of(upkeep.bucketLimit().map(status::with).orElse(status));
    }

    private ComponentStatus summarize(String port) {
        if ((isUsed() || config.startup() == Startup.ALWAYS) && !metadata.isOpen()) {
            return new ComponentStatus(ComponentStatus.State.STARTING, port + "opening its metadata");
        }
        if (!isUsed()) {
            return server.isPresent()
                    ? new ComponentStatus(ComponentStatus.State.IDLE, port + "waiting for its first client")
                    : new ComponentStatus(ComponentStatus.State.DISABLED, "");
        }
        long bad = badChunks();
        if (bad > 0 && folders.failures().isEmpty()) {
            return new ComponentStatus(
                    ComponentStatus.State.DEGRADED,
                    port + bad + " chunks are missing or damaged: see `meridian files repair`");
        }
        Optional<String> failed = folders.failures().entrySet().stream()
                .map(each -> "the folder " + each.getKey() + " has failed (" + each.getValue() + ")")
                .reduce((one, other) -> one + ", " + other);
        if (failed.isPresent()) {
            return new ComponentStatus(
                    ComponentStatus.State.DEGRADED,
                    port + failed.get() + ": replace the disk"
                            + (bad > 0 ? "; " + bad + " chunks are missing or damaged" : ""));
        }
        List<String> down = upkeep.holders().stream()
                .filter(member -> !member.isAlive())
                .map(member -> member.node().name())
                .toList();
        if (!down.isEmpty()) {
            return new ComponentStatus(
                    ComponentStatus.State.DEGRADED,
                    port + "the replicas on " + Formats.list(down) + " are unavailable");
        }
        return upkeep.isRepaired() && !upkeep.hasUnreportedGaps()
                ? new ComponentStatus(
                        ComponentStatus.State.READY,
                        port + (upkeep.last().liveBytes() >> 20) + " MiB in chunks; last scrub "
                                + Formats.minute(upkeep.scrubbedMillis()))
                : new ComponentStatus(ComponentStatus.State.SYNCING, port + "checking and copying its chunks");
    }

    private long badChunks() {
        return Math.max(upkeep.last().missing(), volumes.damaged());
    }

    @Override
    public List<ResourceImpact> regionImpact() {
        return isUsed() ? impact.survey() : List.of();
    }

    @Override
    public List<String> pendingHandover(NodeId member) {
        NodeId self = node.links().self();
        if (!isUsed() || self.equals(member)) {
            return List.of();
        }
        if (!upkeep.isRepaired()) {
            return List.of(self + " is copying chunks");
        }
        long missing = upkeep.last().missing();
        return missing == 0 ? List.of() : List.of(self + " cannot get " + Formats.count(missing, "chunk"));
    }

    @Override
    public Optional<BackupSource> backupSource() {
        return Optional.of(backups);
    }

    @Override
    public Map<String, AdminHandler> pages() {
        return pages.all();
    }

    @Override
    public void close() {
        opener.interrupt();
        server.ifPresent(StreamingServer::close);

        notifier.close();
        volumes.close();
    }
}
