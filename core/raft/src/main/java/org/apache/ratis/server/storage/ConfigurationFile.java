package org.apache.ratis.server.storage;

import java.nio.file.Path;
import java.util.function.BiConsumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;

/**
 * The file with a group's members. Ratis 3.3 only logs a failure to write it, so that a replica would forget the members once its
 * log is purged.
 *
 * @param replace replaces a file atomically and durably, or throws
 */
public record ConfigurationFile(RaftStorageImpl storage, BiConsumer<Path, byte[]> replace) {
    /** Writes the entry unless Ratis has stored it or a later one. Called when entries are applied and when a snapshot is installed. */
    public synchronized void ensureStored(LogEntryProto entry) {
        RaftConfiguration stored = storage.readRaftConfiguration();
        if (stored == null || stored.getLogEntryIndex() < entry.getIndex()) {
            replace.accept(storage.getStorageDir().getMetaConfFile().toPath(), entry.toByteArray());
        }
    }
}
