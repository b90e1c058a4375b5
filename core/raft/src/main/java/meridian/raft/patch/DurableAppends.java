package meridian.raft.patch;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import meridian.server.Tasks;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/**
 * Accepts the leader's entries, and acknowledges them only once they are on disk.
 *
 * <p>Ratis waits for the disk when it adds an entry to its log, but treats entries in memory as present: an append that
 * is resent because the disk is slow would be acknowledged immediately. So would entries that replace others, up to the
 * previously written index. Hence a reply waits here for all earlier appends, and is then checked against the flushed
 * index. Only then is that index correct: it is too high until a pending truncation is done.
 */
public final class DurableAppends {
    private final RaftServer server;
    private final RaftGroupId group;

    /**
     * Serializes appends: a former leader's must not run between the check of a new leader's append and its entries.
     */
    private final ReentrantLock order = new ReentrantLock();

    private CompletableFuture<?> written = CompletableFuture.completedFuture(null);

    /** Completes when Ratis has taken the entries that were passed to another thread. */
    private final AtomicReference<CompletableFuture<?>> deferred =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    public DurableAppends(RaftServer server, RaftGroupId group) {
        this.server = server;
        this.group = group;
    }

    /**
     * Called on an event loop. To make a candidate a follower, Ratis waits for its election to end, and that waits for votes which the
     * same loop must deliver. With many groups these waits would cause further elections without end. So such an append is passed to
     * another thread, and later entries follow it there to stay in order.
     */
    public CompletableFuture<AppendEntriesReplyProto> take(AppendEntriesRequestProto request) throws IOException {
        DivisionInfo info = server.getDivision(group).getInfo();
        boolean ordered = request.getEntriesCount() > 0;
        if (!info.isCandidate()
                && !info.isLeader()
                && (!ordered || deferred.get().isDone())) {
            return append(request);
        }
        CompletableFuture<Boolean> taken = new CompletableFuture<>();
        CompletableFuture<?> before = ordered ? deferred.getAndSet(taken) : CompletableFuture.completedFuture(null);
        return before.thenComposeAsync(
                _ -> {
                    try {
                        return append(request);
                    } catch (IOException e) {
                        return CompletableFuture.failedFuture(e);
                    } finally {
                        taken.complete(true);
                    }
                },
                Tasks.VIRTUAL);
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            return server.appendEntriesAsync(request);
        }
        RaftServer.Division division = server.getDivision(group);
        // A reply may wait long and must not retain the entries, which are resent repeatedly meanwhile.
        long term = request.getLeaderTerm();
        order.lock();
        try {
            CompletableFuture<AppendEntriesReplyProto> response = server.appendEntriesAsync(request);
            CompletableFuture<?> all =
                    CompletableFuture.allOf(written, response).handle((_, _) -> null);
            written = all;
            return all.thenCombine(response, (_, reply) -> held(division, term, reply));
        } finally {
            order.unlock();
        }
    }

    /** Completes when no accepted append is waiting for the disk. */
    public CompletableFuture<?> written() {
        order.lock();
        try {
            return written;
        } finally {
            order.unlock();
        }
    }

    private static AppendEntriesReplyProto held(
            RaftServer.Division division, long term, AppendEntriesReplyProto reply) {
        if (reply.getResult() == AppendResult.SUCCESS) {
            requireFlushed(division, reply.getMatchIndex());
            requireSameTerm(division, term);
        }
        return reply;
    }

    private static void requireFlushed(RaftServer.Division division, long index) {
        long flushed = division.getRaftLog().getFlushIndex();
        if (index > flushed) {
            throw new IllegalStateException(
                    "the log is on the disk up to index " + flushed + ", not up to " + index + ": send it again");
        }
    }

    /**
     * A node that voted for a later leader without these entries must not acknowledge them to the former one. Ratis
     * votes under this lock, so either the vote included them, or the later term is seen here.
     */
    private static void requireSameTerm(RaftServer.Division division, long term) {
        synchronized (division) {
            long current = division.getInfo().getCurrentTerm();
            if (current != term) {
                throw new IllegalStateException("term " + term + " has ended, it is " + current);
            }
        }
    }
}
