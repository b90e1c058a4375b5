package meridian.kafka.broker;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.component.Topics;
import meridian.kafka.security.BrokerContext;
import meridian.s3.RemoteStorage;
import meridian.s3.StorageLocation;
import meridian.server.sandbox.Sandbox;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;

/**
 * Tiered storage in a bucket (KIP-405). Kafka instantiates it by class name, and decides which segments to copy and
 * when.
 */
public final class TieredStorage implements RemoteStorageManager {
    private static final String PREFIX = "rsm.config.";
    private static final String LOG = "log";

    private volatile @Nullable StorageLocation location;

    /** Encoded as broker settings, since the broker may run in another process. */
    static Map<String, String> settings(StorageLocation location) {
        Map<String, String> settings = new HashMap<>();
        settings.put("remote.log.storage.system.enable", "true");
        settings.put("remote.log.storage.manager.class.name", TieredStorage.class.getName());
        settings.put(PREFIX + "url", location.url());
        settings.put(PREFIX + "region", location.region());
        return settings;
    }

    /** Returns the settings that name the location's files. */
    public static Map<String, String> files(StorageLocation location) {
        Map<String, String> settings = new HashMap<>();
        location.credentials().ifPresent(file -> settings.put(PREFIX + "credentials", file.toString()));
        location.authorities().ifPresent(file -> settings.put(PREFIX + "authorities", file.toString()));
        return settings;
    }

    /** Lets the broker use the location, and returns it with the paths of the broker's own files. */
    public static StorageLocation admit(StorageLocation location, Sandbox sandbox, Disk disk) {
        if (location.url().startsWith("/")) {
            disk.createFolders(Path.of(location.url()));
            sandbox.write(Path.of(location.url()));
        } else if (location.credentials().isEmpty()) {
            sandbox.inherit("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY");
        }
        return new StorageLocation(
                location.url(),
                location.region(),
                location.credentials().map(sandbox::copyOf),
                location.authorities().map(sandbox::copyOf));
    }

    @Override
    public void configure(Map<String, ?> settings) {
        Function<String, Optional<String>> text =
                name -> Optional.ofNullable(settings.get(name)).map(Object::toString);
        location = new StorageLocation(
                text.apply("url").orElseThrow(),
                text.apply("region").orElseThrow(),
                text.apply("credentials").map(Path::of),
                text.apply("authorities").map(Path::of));
    }

    private <T> T use(Function<RemoteStorage, T> work) throws RemoteStorageException {
        try {
            return work.apply(Objects.requireNonNull(location).open(Machine.disk()));
        } catch (RuntimeException e) {
            throw new RemoteStorageException(e);
        }
    }

    /** A segment's id is new for each attempt to copy it. */
    private static String name(RemoteLogSegmentMetadata segment, Object part) {
        return segment.topicIdPartition().topicPartition() + "/" + segment.startOffset() + "-"
                + segment.remoteLogSegmentId().id() + "/" + part.toString().toLowerCase(Locale.ROOT);
    }

    @Override
    public Optional<RemoteLogSegmentMetadata.CustomMetadata> copyLogSegmentData(
            RemoteLogSegmentMetadata segment, LogSegmentData data) throws RemoteStorageException {
        BrokerContext node = BrokerContext.CURRENT.get();
        if (node != null
                && node.residencies()
                        .of(Topics.id(segment.topicIdPartition().topic()))
                        .restricts()) {
            throw new RemoteStorageException("The segments of a topic with a residency stay on its brokers.");
        }
        byte[] epochs = new byte[data.leaderEpochIndex().remaining()];
        data.leaderEpochIndex().duplicate().get(epochs);
        return use(storage -> {
            storage.put(name(segment, LOG), data.logSegment());
            storage.put(name(segment, IndexType.OFFSET), data.offsetIndex());
            storage.put(name(segment, IndexType.TIMESTAMP), data.timeIndex());
            storage.put(name(segment, IndexType.PRODUCER_SNAPSHOT), data.producerSnapshotIndex());
            storage.put(name(segment, IndexType.LEADER_EPOCH), epochs);
            data.transactionIndex().ifPresent(file -> storage.put(name(segment, IndexType.TRANSACTION), file));
            return Optional.empty();
        });
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) throws RemoteStorageException {
        return fetch(name(segment, LOG), start, RemoteStorage.END);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int last)
            throws RemoteStorageException {
        return fetch(name(segment, LOG), start, last + 1L);
    }

    @Override
    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
        return fetch(name(segment, type), 0, RemoteStorage.END);
    }

    private InputStream fetch(String name, long from, long to) throws RemoteStorageException {
        return use(storage -> storage.open(name, from, to))
                .orElseThrow(() -> new RemoteResourceNotFoundException(name));
    }

    @Override
    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
        use(storage -> {
            storage.delete(name(segment, LOG));
            Stream.of(IndexType.values()).forEach(type -> storage.delete(name(segment, type)));
            return true;
        });
    }

    @Override
    public void close() {}
}
