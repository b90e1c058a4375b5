package meridian.files;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.component.ObjectSource;
import meridian.files.meta.BodyEncryption;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.files.meta.Tables;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.streaming.Buffers;
import meridian.store.Store;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The objects of all buckets, for other components of the node. */
record LocalObjects(ObjectStore objects, MetadataSpace metadata) implements ObjectSource {
    private static final Logger LOG = LoggerFactory.getLogger(LocalObjects.class);
    private static final int BATCH_BYTES = 256 << 10;
    private static final long POLL_SECONDS = 1;

    @Override
    public void catchUp() {
        try {
            if (metadata.exists()) {
                objects.meta().catchUp();
            }
        } catch (S3Error.Raised e) {
            throw unavailable(e);
        }
    }

    @Override
    public Optional<StoredObject> find(String bucket, String key) {
        if (!metadata.exists() || !ObjectName.isValidKey(key)) {
            return Optional.empty();
        }
        ObjectName name = new ObjectName(bucket, key);
        Runnable request = objects.meta().request();
        try {
            return objects.find(name, "")
                    .filter(version -> !version.isMarker() && !BodyEncryption.hasCustomerKey(version.labels()))
                    .map(version -> new StoredObject(
                            version.size(),
                            version.modified(),
                            version.digests().quotedEtag(),
                            version.labels().headers(),
                            (offset, length) -> {
                                request.run();
                                return read(name, version, offset, length);
                            }));
        } catch (S3Error.Raised e) {
            throw unavailable(e);
        }
    }

    private byte[] read(ObjectName name, ObjectVersion wanted, long offset, int length) {
        try {
            ObjectStore.Opened opened = objects.open(name, "", (version, _) -> {
                S3Error.NoSuchKey.unless(version.body().equals(wanted.body()), "The object was replaced.");
                return new ObjectStore.Span(offset, offset + length);
            });
            ByteArrayOutputStream content = new ByteArrayOutputStream(length);
            objects.read(opened).forEachRemaining(piece -> content.writeBytes(Buffers.toArray(piece)));
            return content.toByteArray();
        } catch (S3Error.Raised e) {
            throw unavailable(e);
        }
    }

    private static UncheckedIOException unavailable(S3Error.Raised cause) {
        return new UncheckedIOException(cause.getMessage(), new IOException(cause));
    }

    @Override
    public Runnable watch(String bucket, Listener listener) {
        Thread thread = Tasks.startService("files-watch", () -> {
            try {
                while (!Thread.currentThread().isInterrupted()) {
                    followWhileOpen(bucket, listener);
                }
            } catch (InterruptedException _) {
                // Canceled.
            }
        });
        return thread::interrupt;
    }

    /** The space is opened at its first use, and again when its replica is replaced. */
    private void followWhileOpen(String bucket, Listener listener) throws InterruptedException {
        Semaphore news = new Semaphore(0);
        Optional<Store> store = metadata.ifOpen();
        String prefix = Tables.objects(bucket);
        if (store.isPresent()) {
            WatchQuery query = new WatchQuery(KeyRange.prefix(Bytes.utf8(prefix)), 0, true, true, false);
            try (Watcher watcher = store.get().watch(query, _ -> news.release())) {
                while (watcher.isSyncing()) {
                    news.acquire();
                }
                listener.reset();
                while (watcher.ending().isEmpty() && metadata.ifOpen().equals(store)) {
                    List<String> keys = watcher.poll(BATCH_BYTES).events().stream()
                            .map(event -> event.keyValue().key().toUtf8().substring(prefix.length()))
                            .toList();
                    if (keys.isEmpty()) {
                        news.tryAcquire(POLL_SECONDS, TimeUnit.SECONDS);
                    } else {
                        listener.changed(keys);
                    }
                }
            } catch (Refusal e) {
                LOG.debug("The watch of bucket {} ended", bucket, e);
            }
            listener.reset();
        }
        news.drainPermits();
        news.tryAcquire(POLL_SECONDS, TimeUnit.SECONDS);
    }
}
