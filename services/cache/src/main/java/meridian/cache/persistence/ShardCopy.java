package meridian.cache.persistence;

import java.util.List;
import java.util.Optional;
import meridian.base.ByteReader;
import meridian.base.Encryption;
import meridian.base.Invariant;
import meridian.cache.engine.Cache;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Database;
import org.jspecify.annotations.Nullable;

/** This node's data of a shard: in memory, in the file, and in the replication backlog. Used by the shard's thread. */
final class ShardCopy {

    private final Cache cache;
    private final AppendOnlyFile file;
    private final ShardHost host;
    private final Limits limits;
    private final ReplicationBacklog backlog;

    /** The position of the last batch in the file or in its write queue. */
    private Position position = Position.NONE;

    /** During a full sync the memory has a part of the new data, while the file keeps the old. */
    private boolean partial;

    private Optional<String> corruption = Optional.empty();
    private @Nullable Snapshot rewrite;
    private boolean rewriting;
    private boolean rewriteRequested;
    private long rewrites;
    private volatile Optional<ShardChecksum> checksum = Optional.empty();

    /** The sizes in bytes that Redis calls {@code auto-aof-rewrite-min-size} and {@code repl-backlog-size}. */
    record Limits(long rewriteMin, int backlog) {}

    ShardCopy(Cache cache, RecordFile file, ShardHost host, Limits limits) {
        this.cache = cache;
        this.file = new AppendOnlyFile(file, host);
        this.host = host;
        this.limits = limits;
        this.backlog = new ReplicationBacklog(limits.backlog());
    }

    Cache cache() {
        return cache;
    }

    AppendOnlyFile file() {
        return file;
    }

    /** Returns the name of its file, which identifies the shard in the log. */
    String name() {
        return String.valueOf(file.path().getFileName());
    }

    Position position() {
        return position;
    }

    boolean isPartial() {
        return partial;
    }

    Optional<String> corruption() {
        return corruption;
    }

    /** Replays the file into memory, and blocks meanwhile. A corrupt file is kept until a full sync replaces it. */
    void load() {
        reset();
        try {
            file.load(batch -> {
                batch.applyTo(cache);
                if (!batch.partial()) {
                    advance(batch);
                }
            });
        } catch (ByteReader.Malformed | Encryption.InvalidRecord e) {
            reset();
            corruption = Optional.of(file.path() + " is corrupt (" + e.getMessage() + ")");
        }
        if (corruption.isPresent()) {
            host.damaged(corruption.get());
        } else if (file.isMissing()) {
            host.damaged(file.path() + " is missing");
        } else {
            host.whole();
        }
        cache.tick();
    }

    private void reset() {
        clearMemory();
        position = Position.NONE;
        partial = false;
        corruption = Optional.empty();
    }

    void startChecksum(ShardChecksum.Request request) {
        checksum.ifPresent(ShardChecksum::cancel);
        checksum = Optional.of(new ShardChecksum(cache, request));
    }

    /** Any thread may call this method. */
    Optional<ShardChecksum> checksum() {
        return checksum;
    }

    private void clearMemory() {
        checksum.ifPresent(ShardChecksum::cancel);
        cache.databases().forEach(Database::clear);
        backlog.clear();
        rewrite = null;
        rewriting = false;
    }

    void delete() {
        reset();
        file.delete();
        host.whole();
    }

    void beginFullSync() {
        clearMemory();
        partial = true;
        file.beginDraft();
    }

    /** Applies and logs a batch of the primary. */
    void apply(Batch batch) {
        batch.applyTo(cache);
        if (!partial) {
            append(batch);
            return;
        }
        file.appendToDraft(batch);
        if (!batch.partial()) {
            partial = false;
            position = batch.position();
            corruption = Optional.empty();
            host.whole();
        }
    }

    /** Logs a batch whose commands have been executed. */
    void append(Batch batch) {
        Invariant.check(batch.position().index() == position.index() + 1, "batches are consecutive");
        Invariant.check(batch.position().isAfter(position), "the epochs of batches never decrease");
        if (position.equals(Position.NONE)) {
            file.beginDraft();
            file.appendToDraft(batch);
            host.whole();
        } else {
            file.append(batch);
        }
        if (rewrite != null) {
            file.appendToDraft(rewrite.interleave(batch));
        }
        advance(batch);
    }

    private void advance(Batch batch) {
        if (!position.equals(Position.NONE)) {
            backlog.add(position, batch);
        }
        position = batch.position();
    }

    /** Returns what a replica at that position lacks; empty if it needs a full sync. */
    Optional<List<Batch>> since(Position from) {
        List<Batch> missing = backlog.after(from);
        return missing.isEmpty() && !from.equals(position) ? Optional.empty() : Optional.of(missing);
    }

    void requestRewrite() {
        if (rewriting || rewriteRequested) {
            throw new CommandError("ERR Background append only file rewriting already in progress");
        }
        if (!host.hasDiskSpace(cache.usedBytes())) {
            throw new CommandError("ERR the disk has no space for rewriting the append only file");
        }
        rewriteRequested = true;
    }

    /**
     * Starts a rewrite of the file if it has grown enough, or on request. All executed commands must have been logged.
     */
    void rewriteIfDue() {
        boolean due = rewriteRequested || file.size() > Math.max(limits.rewriteMin(), 2 * file.baseSize());
        if (due && !rewriting && !partial && !position.equals(Position.NONE) && host.hasDiskSpace(cache.usedBytes())) {
            rewriteRequested = false;
            rewriting = true;
            rewrite = new Snapshot(cache);
            file.beginDraft();
            continueRewrite(rewrite);
        }
    }

    private void continueRewrite(Snapshot snapshot) {
        if (snapshot != rewrite) {
            return;
        }
        Batch next = snapshot.next(position);
        file.appendToDraft(next);
        if (next.partial()) {
            file.afterWrite(() -> continueRewrite(snapshot));
        } else {
            rewrite = null;
            file.afterWrite(() -> {
                rewriting = rewrite != null;
                rewrites++;
            });
        }
    }

    List<String> info() {
        return List.of(
                "aof_rewrite_in_progress:" + (rewriting || rewriteRequested ? 1 : 0),
                "aof_rewrite_scheduled:0",
                "aof_rewrites:" + rewrites,
                // An I/O error stops the node.
                "aof_last_bgrewrite_status:ok",
                "aof_last_write_status:" + (host.diskRefusal().isEmpty() ? "ok" : "err"),
                "aof_current_size:" + file.size(),
                "aof_base_size:" + file.baseSize());
    }

    boolean isRewriting() {
        return rewriting || (rewriteRequested && !position.equals(Position.NONE));
    }
}
