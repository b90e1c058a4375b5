package meridian.raft;

import java.nio.file.Path;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.ProgressMark;
import meridian.raft.log.DamagedLog;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Remembers the last entry that this member knew to be committed, also across a crash. Raft never removes such an
 * entry. So if the member's own log lacks it, that log is damaged; and if a leader lacks it, the group has lost
 * acknowledged writes.
 */
final class CommitRecord {
    private final Disk disk;
    private final ProgressMark mark;
    private final Path lossFile;
    private final Optional<Position> atStart;
    private boolean closed;
    private volatile boolean hasFoundLoss;

    /** @throws Replicator.WritesLost if an earlier process has found a loss */
    CommitRecord(Disk disk, RaftConfig config) {
        this.disk = disk;
        this.mark = new ProgressMark(disk, RaftConfig.commitFile(config.folder()));
        this.lossFile = config.folder().resolve("writes-lost");
        this.atStart = mark.read().map(progress -> new Position(progress.epoch(), progress.position()));
        if (disk.exists(lossFile)) {
            throw new Replicator.WritesLost(Bytes.wrap(disk.read(lossFile)).toUtf8());
        }
    }

    /** Returns the index that was recorded before this start, or -1. */
    long indexAtStart() {
        return atStart.orElse(Position.START).index();
    }

    /** Without the stored members, a member that has applied entries could fall back to the initial ones. */
    void requireMembers(Path groupFolder) {
        Path members = groupFolder.resolve("current").resolve("raft-meta.conf");
        if (atStart.isPresent() && !hasMembers(members)) {
            throw new DamagedLog(members + " is damaged: it is missing, or lists no members");
        }
    }

    private boolean hasMembers(Path file) {
        try {
            return disk.exists(file)
                    && LogEntryProto.parseFrom(disk.read(file))
                                    .getConfigurationEntry()
                                    .getPeersCount()
                            > 0;
        } catch (InvalidProtocolBufferException _) {
            return false;
        }
    }

    /** Records an entry that was applied from the log. */
    synchronized void save(Position applied) {
        if (!closed && applied.index() > indexAtStart()) {
            mark.advance(applied.term(), applied.index());
        }
    }

    /** Once this returns, the file is no longer written. */
    synchronized void close() {
        closed = true;
    }

    /**
     * Throws {@link Replicator.WritesLost} if the append shows that the leader lacks a committed entry.
     *
     * @param applied must have been read before the term
     * @param term this member's. The leader of an earlier one may lack entries that were committed after it
     */
    void requireKeptBy(AppendEntriesRequestProto append, Position applied, long term) {
        Position committed = indexAtStart() > applied.index() ? atStart.orElseThrow() : applied;
        if (!hasFoundLoss && (append.getLeaderTerm() < term || !contradicts(append, committed))) {
            return;
        }
        String message = "the leader of term " + append.getLeaderTerm() + " lacks entry " + committed.index()
                + " of term " + committed.term() + ", so the group has lost acknowledged writes. Probably another"
                + " node's disk was reverted. This node still has these writes, and keeps its files";
        if (!hasFoundLoss) {
            hasFoundLoss = true;
            disk.replace(lossFile, Bytes.utf8(message).array());
        }
        throw new Replicator.WritesLost(message);
    }

    private static boolean contradicts(AppendEntriesRequestProto append, Position committed) {
        for (LogEntryProto entry : append.getEntriesList()) {
            if (contradicts(entry.getTerm(), entry.getIndex(), committed)) {
                return true;
            }
        }
        return append.hasPreviousLog()
                && contradicts(
                        append.getPreviousLog().getTerm(),
                        append.getPreviousLog().getIndex(),
                        committed);
    }

    /** The terms in a log never decrease. */
    private static boolean contradicts(long term, long index, Position committed) {
        return index == committed.index()
                ? term != committed.term()
                : index < committed.index() && term > committed.term();
    }
}
