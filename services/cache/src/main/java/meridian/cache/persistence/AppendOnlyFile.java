package meridian.cache.persistence;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.ProgressMark;
import meridian.base.SerialTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard's file: a snapshot, followed by batches. A rewrite or full sync writes a draft, which replaces the file once
 * it is complete. The shard's thread queues the work for another thread, where concurrent requests share an fsync.
 */
final class AppendOnlyFile {
    static final String MARK_SUFFIX = ".synced";

    private static final Logger LOG = LoggerFactory.getLogger(AppendOnlyFile.class);

    /** Limits the queue, and the time that the last fsync of a draft takes. */
    private static final int BUFFERED_MAX = 8 << 20;

    private static final int WRITTEN_AT_ONCE = 256 << 10;

    private final RecordFile file;
    private final RecordFile draftFile;

    /** Has the id of the file and its synced size, since a truncated file looks like one with a torn tail. */
    private final ProgressMark mark;

    private final ShardHost host;
    private final SerialTask writer;
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final List<Runnable> awaitingSync = new ArrayList<>();
    private RecordFile.@Nullable Writer current;
    private RecordFile.@Nullable Writer draft;
    private boolean stopped;
    private volatile long size;
    private volatile long baseSize;

    AppendOnlyFile(RecordFile file, ShardHost host) {
        this.file = file;
        this.draftFile = file.withSuffix(".new");
        this.mark = new ProgressMark(file.disk(), file.withSuffix(MARK_SUFFIX).path());
        this.host = host;
        this.writer = SerialTask.of(this::drain, host::runBlocking);
    }

    /** Replays the file, if there is one. It blocks, and throws if the file is corrupt. */
    synchronized void load(Consumer<Batch> replay) {
        drain();
        closeFiles();
        file.disk().delete(draftFile.path());
        if (!file.disk().exists(file.path())) {
            return;
        }
        RecordFile.Reader reader = file.open();
        baseSize = 0;
        for (Optional<byte[]> next = reader.next(); next.isPresent(); next = reader.next()) {
            Batch batch = Batch.decode(next.get());
            replay.accept(batch);
            if (baseSize == 0 && !batch.partial()) {
                baseSize = reader.offset();
            }
        }
        if (baseSize == 0) {
            throw new ByteReader.Malformed("its snapshot is incomplete");
        }
        Optional<ProgressMark.Progress> synced = mark.read();
        if (synced.isPresent()
                && synced.get().epoch() == reader.marker()
                && reader.offset() < synced.get().position()) {
            throw new ByteReader.Malformed(
                    "only " + reader.offset() + " of " + synced.get().position() + " synced bytes are whole");
        }
        size = reader.offset();
        if (size < file.disk().size(file.path())) {
            LOG.info("Truncating {} to {} bytes: its last write is incomplete", file.path(), size);
        }
        current = reader.append();
        // The previous process may have been killed just after the rename.
        file.disk().forceFolder(file.folder());
    }

    /** Buffered until the next other operation. Waking the writer for each small batch would cost more than the write. */
    void append(Batch batch) {
        enqueue(batch.bytes(), () -> {
            Objects.requireNonNull(current).write(batch.encode());
            size = current.size();
        });
        if (queuedBytes.get() > WRITTEN_AT_ONCE) {
            flush();
        }
    }

    void flush() {
        if (!queue.isEmpty()) {
            writer.signal();
        }
    }

    /** Discards any earlier draft. */
    void beginDraft() {
        submit(0, () -> {
            if (draft != null) {
                draft.close();
            }
            draft = draftFile.create(host.randomness());
        });
    }

    /** With a batch that is not partial, the draft replaces the file. */
    void appendToDraft(Batch batch) {
        submit(batch.bytes(), () -> {
            RecordFile.Writer out = Objects.requireNonNull(draft);
            out.write(batch.encode());
            if (!batch.partial() || out.unsynced() > BUFFERED_MAX) {
                out.sync();
            }
            if (!batch.partial()) {
                file.disk().rename(draftFile.path(), file.path());
                file.disk().forceFolder(file.folder());
                draft = null;
                closeFiles();
                current = out;
                out.advance(mark);
                baseSize = out.size();
                size = out.size();
            }
        });
    }

    void delete() {
        submit(0, () -> {
            closeFiles();
            mark.clear();
            file.disk().delete(draftFile.path());
            file.disk().delete(file.path());
            size = 0;
        });
    }

    /** @param then runs on the shard's thread */
    void afterWrite(Runnable then) {
        submit(0, () -> host.execute(then));
    }

    /** @param then runs on the shard's thread */
    void sync(Runnable then) {
        submit(0, () -> awaitingSync.add(then));
    }

    private void submit(int bytes, Runnable work) {
        enqueue(bytes, work);
        writer.signal();
    }

    private void enqueue(int bytes, Runnable work) {
        queuedBytes.addAndGet(bytes);
        queue.add(() -> {
            work.run();
            queuedBytes.addAndGet(-bytes);
        });
    }

    private synchronized void drain() {
        if (stopped) {
            return;
        }
        try {
            for (int left = queue.size(); left > 0; left--) {
                queue.remove().run();
            }
            if (!awaitingSync.isEmpty() && current != null && current.unsynced() > 0) {
                current.sync();
                current.advance(mark);
            }
            awaitingSync.forEach(host::execute);
            awaitingSync.clear();
        } catch (RuntimeException e) {
            // After a failed write or fsync the content of the file is unknown.
            stopped = true;
            host.fail("Failed to write " + file.path(), e);
        }
    }

    /** Returns whether there was a file, which this node has not deleted itself. */
    boolean isMissing() {
        return !file.disk().exists(file.path()) && mark.read().isPresent();
    }

    boolean isCongested() {
        return queuedBytes.get() > BUFFERED_MAX;
    }

    long size() {
        return size;
    }

    /** Its size after the last rewrite. */
    long baseSize() {
        return baseSize;
    }

    Path path() {
        return file.path();
    }

    synchronized void close() {
        sync(() -> {});
        drain();
        stopped = true;
        closeFiles();
    }

    private void closeFiles() {
        Stream.of(current, draft).filter(Objects::nonNull).forEach(RecordFile.Writer::close);
        current = null;
        draft = null;
    }
}
