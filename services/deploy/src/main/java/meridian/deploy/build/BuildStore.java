package meridian.deploy.build;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import meridian.api.Declaration;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.base.Hashes;
import meridian.base.KeyRange;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.cluster.Table;
import meridian.component.Buckets;
import meridian.component.NodeContext;
import meridian.component.ObjectSource;
import meridian.run.Quotas;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.RequestMemory;
import meridian.server.Tasks;
import meridian.server.streaming.PieceInput;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The builds of applications. Each is a row of the system state, and its parts in the system bucket. Methods block. */
public final class BuildStore {
    private static final Logger LOG = LoggerFactory.getLogger(BuildStore.class);
    private static final String PREFIX = "builds/";
    private static final int PER_APPLICATION_MAX = 200;
    private static final int PARTS_READ_AHEAD = 16;
    private static final int PARTS_WRITTEN_MAX = 16;
    private static final int COPIES_PER_PART_MAX = BuildApi.PART_BYTES / Chunks.BYTES_MIN + 2;

    /** The object beside a build's parts that lists its {@link Chunks}. */
    private static final String INDEX = "index";

    private static final long BLOCK_BYTES = 4 << 10;
    private static final Duration RPC_TIMEOUT = Duration.ofSeconds(2);

    /** A build that no release has used may be deleted for a newer one after this time. */
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

    private final NodeContext node;
    private final long bytesMax;
    private final Quotas quotas;
    private final Rpc<Boolean, Long> spareDisk;
    private final Semaphore writeSlots = new Semaphore(PARTS_WRITTEN_MAX);

    /** The parts that this node is storing, by their keys. */
    private final Map<String, CompletableFuture<?>> writes = new ConcurrentHashMap<>();

    /**
     * @param usedMillis when it was last uploaded or applied
     * @param files null until it has been verified, and for a build of 1.0.0
     */
    record Build(
            long size,
            long usedMillis,
            boolean complete,
            @Nullable Integer files) {
        Build usedAt(long millis) {
            return new Build(size, millis, complete, files);
        }

        /** Estimates its size once it is unpacked, when each file takes at least a block. */
        long diskBytes() {
            return size + (files == null ? 0 : BLOCK_BYTES * files);
        }

        int parts() {
            return (int) Math.ceilDiv(size, BuildApi.PART_BYTES);
        }

        long sizeOf(int part) {
            return Math.min(BuildApi.PART_BYTES, size - (long) part * BuildApi.PART_BYTES);
        }
    }

    public BuildStore(NodeContext node, long bytesMax, Quotas quotas) {
        this.quotas = quotas;
        this.spareDisk = node.cluster()
                .rpc(
                        Rpc.Spec.of("deploy-spare-disk", Boolean.class, Long.class),
                        _ -> node.diskAlarm().reserve().spare());
        this.node = node;
        this.bytesMax = bytesMax;
    }

    private JsonRow<Build> row(String suffix) {
        return new JsonRow<>(node.state(), PREFIX + suffix, Build.class);
    }

    private JsonRow<Build> row(String application, String hash) {
        return row(application + "/" + hash);
    }

    private static String folder(String application, String hash) {
        return Buckets.SYSTEM_BUILDS + application + "/" + hash + "/";
    }

    private Buckets buckets() {
        return node.services()
                .find(Buckets.class)
                .orElseThrow(() -> new Refusal(
                        REFUSED, "Builds need object storage, which this node does not run: see files.startup."));
    }

    private long now() {
        return node.environment().clock().unixMillis();
    }

    /**
     * @param inUse the hashes of the application's builds that instances or runs may need
     * @param released those of all its releases
     */
    public BuildApi.Missing begin(BuildApi.Begin upload, Set<String> inUse, Set<String> released) {
        Refusal.unless(
                upload.hash().matches("[0-9a-f]{64}") && upload.size() > 0,
                INVALID,
                "The hash or the size is invalid.");
        Refusal.unless(
                upload.size() <= bytesMax,
                REFUSED,
                "The build has " + Formats.bytes(upload.size()) + ", and deploy.build-max allows "
                        + Formats.bytes(bytesMax) + ".");
        JsonRow<Build> row = row(upload.name(), upload.hash());
        boolean isFirstAttempt = row.get().isEmpty();
        if (!row.get().map(Build::complete).orElse(false)) {
            makeRoom(upload, inUse, released);
        }
        Build build = node.state().transact(txn -> {
            Optional<Build> old = row.get(txn);
            boolean isComplete = old.isPresent() && old.get().complete;
            // The parts of a larger upload with the same hash may still be stored.
            Refusal.unless(
                    old.isEmpty() || isComplete || old.get().size == upload.size(),
                    REFUSED,
                    "A build with this hash and another size is being uploaded.");
            Build next = isComplete ? old.get().usedAt(now()) : new Build(upload.size(), now(), false, null);
            if (!isComplete) {
                requireQuota(txn, upload.name(), upload.hash(), next);
            }
            row.put(txn, next);
            return next;
        });
        if (build.complete) {
            return new BuildApi.Missing(true, List.of(), null);
        }
        buckets().create(Buckets.SYSTEM);
        // The first attempt may have failed because its base cannot be read.
        return new BuildApi.Missing(
                false, missingParts(upload.name(), upload.hash(), build), isFirstAttempt ? baseFor(upload) : null);
    }

    /** Returns the application's build with the nearest size, which is most likely an earlier version of the same files. */
    private BuildApi.@Nullable Base baseFor(BuildApi.Begin upload) {
        Optional<String> nearest = others(upload.name(), upload.hash()).entrySet().stream()
                .filter(each -> each.getValue().complete)
                .min(Comparator.comparingLong(
                                (Map.Entry<String, Build> each) -> Math.abs(each.getValue().size - upload.size()))
                        .thenComparingLong(each -> -each.getValue().usedMillis))
                .map(Map.Entry::getKey);
        if (nearest.isEmpty() || upload.size() <= BuildApi.PART_BYTES) {
            return null;
        }
        try {
            return objects()
                    .find(Buckets.SYSTEM, folder(upload.name(), nearest.get()) + INDEX)
                    .map(index -> new BuildApi.Base(
                            nearest.get(), Bytes.wrap(index.content().read(0, (int) index.size()))))
                    .orElse(null);
        } catch (UncheckedIOException e) {
            LOG.warn(
                    "Failed to read the index of build {}, so all of the next one is uploaded: {}",
                    nearest.get(),
                    e.getMessage());
            return null;
        }
    }

    /** Returns an application's builds by their hashes, except for one. */
    private Map<String, Build> others(String application, String hash) {
        Map<String, Build> others = new HashMap<>(row(application, "").below());
        others.remove(hash);
        return others;
    }

    private static long diskBytes(Collection<Build> builds) {
        return builds.stream().mapToLong(Build::diskBytes).sum();
    }

    /** Deletes the oldest unused builds until the new one fits into the quota, and checks that it fits on the nodes' disks. */
    private void makeRoom(BuildApi.Begin upload, Set<String> inUse, Set<String> released) {
        Map<String, Build> others = others(upload.name(), upload.hash());
        long room = quotas.of(upload.name()).buildBytes() - upload.size();
        List<Map.Entry<String, Build>> oldestFirst = Map.copyOf(others).entrySet().stream()
                .sorted(Comparator.comparingLong(each -> each.getValue().usedMillis))
                .toList();
        for (Map.Entry<String, Build> each : oldestFirst) {
            boolean isAbandoned = each.getValue().usedMillis < now() - ABANDONED_AFTER.toMillis();
            boolean isUnused = !inUse.contains(each.getKey()) && (isAbandoned || released.contains(each.getKey()));
            if (isUnused && room >= 0 && diskBytes(others.values()) > room) {
                delete(upload.name(), each.getKey(), each.getValue());
                others.remove(each.getKey());
            }
        }
        // A node may store a build, and also unpack it.
        long needed = 2
                * (upload.size()
                        + diskBytes(others.values().stream()
                                .filter(each -> !each.complete)
                                .toList()));
        spareDisk
                .callAll(true, RPC_TIMEOUT)
                .join()
                .forEach((member, spare) -> Refusal.unless(
                        spare >= needed,
                        REFUSED,
                        "The disk of " + member + " is too full for a build of " + Formats.bytes(upload.size()) + "."));
    }

    private void requireQuota(Table.Txn txn, String application, String hash, Build build) {
        // The scan makes the transaction fail if another upload begins meanwhile.
        var _ = txn.scan(KeyRange.prefix(Bytes.utf8(PREFIX + application + "/")), Integer.MAX_VALUE);
        Collection<Build> others = others(application, hash).values();
        Refusal.unless(
                others.size() < PER_APPLICATION_MAX,
                REFUSED,
                "An application has at most " + PER_APPLICATION_MAX + " builds: wait until unused ones have expired.");
        long max = quotas.of(application).buildBytes();
        Refusal.unless(
                diskBytes(others) + build.diskBytes() <= max,
                REFUSED,
                "The build takes " + Formats.bytes(build.diskBytes()) + ", and the application's other builds "
                        + Formats.bytes(diskBytes(others)) + ". That exceeds quota.builds (" + Formats.bytes(max)
                        + "), which root can raise.");
    }

    private List<Integer> missingParts(String application, String hash, Build build) {
        String folder = folder(application, hash);
        Set<String> stored = Set.copyOf(buckets().list(Buckets.SYSTEM, folder, "", Integer.MAX_VALUE));
        return IntStream.range(0, build.parts())
                .filter(part -> !stored.contains(folder + part))
                .boxed()
                .toList();
    }

    private Build require(String application, String hash) {
        return row(application, hash).get().orElseThrow(() -> Refusal.notFound("build", hash));
    }

    /** Returns before the part is stored, which takes several round trips between regions. {@link #finish} finds one that was lost. */
    public void put(BuildApi.Part part) {
        Build build = require(part.name(), part.hash());
        Refusal.unless(
                part.index() >= 0 && part.index() < build.parts() && sizeOf(part) == build.sizeOf(part.index()),
                INVALID,
                "The part does not match the size of the build. Have its files changed?");
        node.diskAlarm().refusal().ifPresent(reason -> {
            throw new Refusal(REFUSED, reason);
        });
        if (build.complete) {
            return;
        }
        Buckets buckets = buckets();
        String key = folder(part.name(), part.hash()) + part.index();
        writeSlots.acquireUninterruptibly();
        CompletableFuture<?> write = Tasks.run(() -> {
            byte[] content = assemble(part);
            buckets.put(Buckets.SYSTEM, key, new ByteArrayInputStream(content), content.length);
        });
        writes.put(key, write);
        write.whenComplete((_, failure) -> {
            writes.remove(key, write);
            writeSlots.release();
            if (failure != null) {
                LOG.warn("Failed to store {}: {}", key, Tasks.messageOf(failure));
            }
        });
    }

    /** Returns the bytes that a part has with its copies, and refuses copies that are invalid. */
    private long sizeOf(BuildApi.Part part) {
        BuildApi.Reuse reuse = part.reuse();
        if (reuse == null) {
            return part.data().length();
        }
        Build base = require(part.name(), reuse.base());
        Refusal.unless(
                base.complete && reuse.copies().size() <= COPIES_PER_PART_MAX,
                INVALID,
                "The part's copies are invalid.");
        long size = part.data().length();
        long end = 0;
        for (BuildApi.Copy copy : reuse.copies()) {
            boolean isInBase = copy.length() > 0 && copy.from() >= 0 && copy.from() <= base.size - copy.length();
            Refusal.unless(
                    isInBase && copy.to() >= end && copy.to() <= size, INVALID, "The part's copies are invalid.");
            size += copy.length();
            end = (long) copy.to() + copy.length();
        }
        return size;
    }

    private byte[] assemble(BuildApi.Part part) {
        BuildApi.Reuse reuse = part.reuse();
        if (reuse == null) {
            return part.data().array();
        }
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        int used = 0;
        for (BuildApi.Copy copy : reuse.copies()) {
            int between = copy.to() - content.size();
            content.write(part.data().array(), used, between);
            used += between;
            long end = copy.from() + copy.length();
            long from = copy.from();
            while (from < end) {
                long offset = from % BuildApi.PART_BYTES;
                int length = (int) Math.min(end - from, BuildApi.PART_BYTES - offset);
                content.writeBytes(objects()
                        .find(Buckets.SYSTEM, folder(part.name(), reuse.base()) + from / BuildApi.PART_BYTES)
                        .orElseThrow(() -> Refusal.notFound("build", reuse.base()))
                        .content()
                        .read(offset, length));
                from += length;
            }
        }
        content.write(part.data().array(), used, part.data().length() - used);
        return content.toByteArray();
    }

    public void finish(String application, String hash) {
        Build build = require(application, hash);
        if (build.complete) {
            return;
        }
        writes.forEach((key, write) -> {
            if (key.startsWith(folder(application, hash))) {
                write.exceptionally(_ -> null).join();
            }
        });
        int missing = missingParts(application, hash, build).size();
        Refusal.unless(
                missing == 0,
                REFUSED,
                Formats.count(missing, "part")
                        + " of the build could not be stored; node.log has the error. Upload it again to continue.");
        RequestMemory.charge((long) Math.min(build.parts(), PARTS_READ_AHEAD) * BuildApi.PART_BYTES);
        int files;
        ByteArrayOutputStream index = new ByteArrayOutputStream();
        try (Chunks chunks = Chunks.indexingTo(index)) {
            files = read(application, hash, build, Optional.empty(), piece -> chunks.write(piece, 0, piece.length));
        } catch (IllegalArgumentException e) {
            delete(application, hash, build);
            throw new Refusal(INVALID, "The build was discarded: " + e.getMessage() + ".", e);
        }
        if (build.parts() > 1) {
            buckets()
                    .put(
                            Buckets.SYSTEM,
                            folder(application, hash) + INDEX,
                            new ByteArrayInputStream(index.toByteArray()),
                            index.size());
        }
        Build verified = new Build(build.size, now(), true, files);
        node.state().update(txn -> {
            if (row(application, hash).get(txn).isPresent()) {
                requireQuota(txn, application, hash, verified);
                row(application, hash).put(txn, verified);
            }
        });
    }

    /** Refuses a build that is missing, and otherwise postpones its expiry. */
    public void use(String application, String hash) {
        node.state().update(txn -> {
            Build build = row(application, hash)
                    .get(txn)
                    .filter(Build::complete)
                    .orElseThrow(() -> new Refusal(
                            REFUSED,
                            "build " + hash
                                    + " has expired, or was never uploaded: apply a file that names its files"));
            row(application, hash).put(txn, build.usedAt(now()));
        });
    }

    /** Unpacks a build into an empty folder, and verifies its hash. After a failure the folder must be deleted. */
    void unpack(String application, String hash, Path into) {
        Build build = require(application, hash);
        Refusal.unless(
                node.diskAlarm().reserve().in(into).available() >= build.diskBytes(),
                REFUSED,
                "the node's disk is too full for its build");
        try {
            var _ = read(application, hash, build, Optional.of(into), _ -> {});
        } catch (IllegalArgumentException e) {
            throw new Refusal(REFUSED, "its build cannot be used: " + e.getMessage(), e);
        }
    }

    /** Returns the configuration of the image in a build, which is in its first part. */
    public JsonNode imageConfiguration(String application, String hash) {
        var _ = require(application, hash);
        ObjectSource objects = objects();
        objects.catchUp();
        byte[] first = objects.find(Buckets.SYSTEM, folder(application, hash) + 0)
                .map(object -> object.content().read(0, (int) object.size()))
                .orElseThrow(() -> Refusal.notFound("build", hash));
        try {
            return Json.decode(BuildArchive.imageConfigurationIn(new ByteArrayInputStream(first)), JsonNode.class);
        } catch (IOException | RuntimeException e) {
            throw new Refusal(REFUSED, "The build cannot be used: " + e.getMessage() + ".", e);
        }
    }

    private ObjectSource objects() {
        return node.services()
                .find(ObjectSource.class)
                .orElseThrow(() -> new Refusal(REFUSED, "its node runs no object storage: see files.startup"));
    }

    /**
     * Returns the number of its files.
     *
     * @param observer gets its parts in their order
     */
    private int read(String application, String hash, Build build, Optional<Path> into, Consumer<byte[]> observer) {
        ObjectSource objects = objects();
        objects.catchUp();
        MessageDigest digest = Hashes.sha256();
        IntFunction<Optional<byte[]>> fetch = part -> objects.find(Buckets.SYSTEM, folder(application, hash) + part)
                .map(object -> object.content().read(0, (int) object.size()));
        int files;
        try (InputStream in =
                new DigestInputStream(new PieceInput(readAhead(build.parts(), fetch, observer)), digest)) {
            files = BuildArchive.read(in, into);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        Declaration.require(
                HexFormat.of().formatHex(digest.digest()).equals(hash),
                "its content does not match its hash, perhaps because files have changed during the upload");
        return files;
    }

    /** Parts may be in other regions, so several are requested at a time. */
    private static Iterator<byte[]> readAhead(
            int count, IntFunction<Optional<byte[]>> fetch, Consumer<byte[]> observer) {
        Deque<CompletableFuture<Optional<byte[]>>> ahead = new ArrayDeque<>();
        return IntStream.range(0, count)
                .mapToObj(part -> {
                    while (ahead.size() < PARTS_READ_AHEAD && part + ahead.size() < count) {
                        int next = part + ahead.size();
                        ahead.add(Tasks.supply(() -> fetch.apply(next)));
                    }
                    byte[] content = ahead.remove()
                            .join()
                            .orElseThrow(() -> new IllegalArgumentException("its part " + part + " is missing"));
                    observer.accept(content);
                    return content;
                })
                .iterator();
    }

    /** Deletes the builds that were last used before this time, unless the function names them for their application. */
    public void expire(long beforeMillis, Function<String, Set<String>> kept) {
        Map<String, Set<String>> byApplication = new HashMap<>();
        row("").below().forEach((key, build) -> {
            String[] names = key.split("/", 2);
            if (build.usedMillis < beforeMillis
                    && !byApplication.computeIfAbsent(names[0], kept).contains(names[1])) {
                delete(names[0], names[1], build);
            }
        });
    }

    public void deleteAll(String application) {
        row(application, "").below().forEach((hash, build) -> delete(application, hash, build));
    }

    /** It is marked as incomplete first, so that no release begins to use it. Its row goes last, so that an interrupted deletion is found again. */
    private void delete(String application, String hash, Build seen) {
        JsonRow<Build> row = row(application, hash);
        Build marked = new Build(seen.size, seen.usedMillis, false, seen.files);
        boolean unchanged = node.state().transact(txn -> {
            boolean same = row.get(txn).equals(Optional.of(seen));
            if (same) {
                row.put(txn, marked);
            }
            return same;
        });
        if (unchanged) {
            if (buckets().exists(Buckets.SYSTEM)) {
                buckets()
                        .list(Buckets.SYSTEM, folder(application, hash), "", Integer.MAX_VALUE)
                        .forEach(key -> buckets().delete(Buckets.SYSTEM, key));
            }
            node.state().update(txn -> row.get(txn).filter(marked::equals).ifPresent(_ -> row.delete(txn)));
        }
    }
}
