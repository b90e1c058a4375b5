package meridian.raft;

import java.io.IOException;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import meridian.raft.patch.RatisPatches;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings one follower up to the leader's log, with several appends on the way at a time.
 *
 * <p>Sending runs ahead of the replies: the follower's next index grows when an append leaves, its match index when the
 * reply comes. When a reply says that the follower's log differs, or an append is lost, a new <em>run</em> begins: what
 * is still on the way belongs to an old run and only its successes count, and the new run has one append on the way
 * until the first success.
 *
 * <pre>
 *            success                      success
 *   probing ---------> streaming ------------------.
 *      ^                   |                       |
 *      |  inconsistency,   |                       |
 *      '-- lost append ----'<----------------------'
 * </pre>
 */
final class PipelinedAppender extends LogAppenderBase {
    private static final Logger LOG = LoggerFactory.getLogger(PipelinedAppender.class);
    private static final long ERROR_PAUSE_MILLIS_MIN = 10;
    private static final long ERROR_PAUSE_MILLIS_MAX = 500;
    private static final long SNAPSHOT_PAUSE_MILLIS = 100;
    private static final long IDLE_MILLIS = 60_000;
    /** This many of the newest entries are always in the log's cache, so reading them needs no disk access. */
    private static final long AT_ONCE_MAX = 8;
    /** For this long after a linearizable read on a follower, it gets commit updates immediately. */
    private static final long EAGER_MILLIS = 250;

    private final int appendsInFlightMax;
    private final AtomicLong callIds = new AtomicLong();

    /** Replaces the thread that Ratis would start for each follower of each group. */
    private final PooledLoop loop = new PooledLoop(this::turn);

    private final SharedHeartbeats heartbeats;
    private final Runnable heartbeatSender = this::sendSharedHeartbeat;

    /** Guards the fields below together with the follower's next index. */
    private final ReentrantLock lock = new ReentrantLock();

    private long run;
    private boolean probing = true;
    private int appendsInFlight;
    private boolean commitInFlight;
    private boolean newsPutOff;
    private Timestamp updatesRequested = Timestamp.currentTime().addTimeMs(-EAGER_MILLIS);
    private int errorsInARow;

    /** The follower's last index, as reported in response to a snapshot notification. Confined to the loop. */
    private long stateEnd = RaftLog.INVALID_LOG_INDEX;

    /** Whether the last snapshot notification failed. Only the first failure in a row is logged. Confined to the loop. */
    private boolean notificationFailed;

    /** Until then the loop sends nothing, even if woken. Confined to the loop. */
    private Timestamp pauseEnd = Timestamp.currentTime();

    PipelinedAppender(
            RaftServer.Division server, LeaderState leaderState, FollowerInfo follower, int appendsInFlightMax) {
        super(server, leaderState, follower);
        this.appendsInFlightMax = appendsInFlightMax;
        this.heartbeats = SharedHeartbeats.every(server.properties().minRpcTimeoutMs() / 2);
        getServerRpc().register(this);
    }

    @Override
    public NodeRpc getServerRpc() {
        return (NodeRpc) super.getServerRpc();
    }

    @Override
    public long getCallId() {
        return callIds.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    @Override
    public boolean hasPendingDataRequests() {
        return locked(() -> appendsInFlight > 0);
    }

    private <T> T locked(Supplier<T> work) {
        lock.lock();
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void start() {
        loop.start();
        heartbeats.add(heartbeatSender);
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        heartbeats.remove(heartbeatSender);
        return super.stopAsync().thenCombine(loop.stop(), (state, _) -> state);
    }

    /** Returns the milliseconds until the next turn. */
    private long turn() {
        try {
            if (!isRunning()) {
                loop.stop();
            } else if (pauseLeftMillis() <= 0) {
                run();
                return Math.max(pauseLeftMillis(), waitMillis());
            }
        } catch (IOException | RuntimeException | Error e) {
            loop.stop();
            if (isRunning()) {
                LOG.warn("the appender for {} failed; restarting it", getFollowerId(), e);
                getLeaderState().restart(this);
            }
        }
        return pauseLeftMillis();
    }

    /** Sends what is due now. Unlike Ratis' own appenders it does not wait for more. */
    @Override
    public void run() throws IOException {
        long pause = 0;
        TermIndex firstAvailable = shouldSendAppendEntries() ? shouldNotifyToInstallSnapshot() : null;
        if (firstAvailable != null) {
            notifySnapshot(firstAvailable);
            pause = SNAPSHOT_PAUSE_MILLIS;
        } else {
            sendDue();
        }
        getLeaderState().checkHealth(getFollower());
        checkStaging();
        pauseEnd = Timestamp.currentTime().addTimeMs(pause + errorPauseMillis());
    }

    /**
     * Ratis checks the timeout of a joining member only when that member responds or the group is idle. Under constant writes, one that has
     * stopped would block all further changes of the members. For a joining member this callback only requests that check.
     */
    private void checkStaging() {
        if (getLeaderState().isFollowerBootstrapping(getFollower())) {
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    private void sendDue() throws IOException {
        while (isRunning() && mayAppend() && sendEntries()) {}
        if (isRunning() && (getHeartbeatWaitTimeMs() <= 0 || isCommitNews())) {
            sendHeartbeat();
        }
    }

    /** Whether the follower has all entries. Then the loop leaves the heartbeats to the shared timer. */
    private boolean isIdle() {
        return locked(() -> !probing && errorsInARow == 0 && appendsInFlight == 0 && !hasAppendEntries());
    }

    private void sendSharedHeartbeat() {
        if (!lock.tryLock()) {
            loop.wake();
            return;
        }
        try {
            if (isRunning() && isIdle()) {
                sendHeartbeat();
            } else {
                loop.wake();
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("Failed to send a heartbeat to {}", getFollowerId(), e);
            loop.wake();
        } finally {
            lock.unlock();
        }
    }

    private boolean mayAppend() {
        return locked(() -> hasAppendEntries() && appendsInFlight < (probing ? 1 : appendsInFlightMax));
    }

    /** Whether the follower's log is complete but its commit index is behind. */
    private boolean isCommitNews() {
        return locked(() -> appendsInFlight == 0
                && !probing
                && !commitInFlight
                && !hasAppendEntries()
                && getRaftLog().getLastCommittedIndex() > getFollower().getCommitIndex());
    }

    private boolean sendEntries() throws IOException {
        lock.lock();
        try {
            AppendEntriesRequestProto request = newAppendEntriesRequest(callIds.getAndIncrement(), false);
            if (request == null || request.getEntriesCount() == 0) {
                return false;
            }
            getFollower()
                    .increaseNextIndex(
                            request.getEntries(request.getEntriesCount() - 1).getIndex() + 1);
            appendsInFlight++;
            // Passed to the transport under the lock, to keep entries in order.
            send(request, run);
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void sendHeartbeat() throws IOException {
        lock.lock();
        try {
            AppendEntriesRequestProto request = newAppendEntriesRequest(callIds.getAndIncrement(), true);
            commitInFlight = true;
            resetHeartbeatTrigger();
            send(request, run);
        } finally {
            lock.unlock();
        }
    }

    private void send(AppendEntriesRequestProto request, long sentInRun) {
        boolean heartbeat = request.getEntriesCount() == 0;
        Timestamp sent = Timestamp.currentTime();
        long matched = getFollower().getMatchIndex();
        getFollower().updateLastRpcSendTime(heartbeat);
        AppendEntriesRequestProto repaired = RatisPatches.clearInitializing(request, getServer(), getFollowerId());
        getServerRpc().append(repaired).whenComplete((reply, failure) -> {
            arrived(heartbeat, sentInRun);
            if (failure != null) {
                lost(request, sentInRun, failure);
            } else {
                getFollower().updateLastRespondedAppendEntriesSendTime(sent);
                getFollower().updateLastRpcResponseTime();
                handle(request, reply, sentInRun, matched);
            }
            goOn();
        });
    }

    /** After a reply: the window may allow more appends. The next heartbeat needs no wake-up. */
    private void goOn() {
        if (mayAppend() || isCommitNews()) {
            notifyLogAppender();
        }
    }

    private void arrived(boolean heartbeat, long sentInRun) {
        lock.lock();
        try {
            if (heartbeat) {
                commitInFlight = false;
            } else if (sentInRun == run) {
                appendsInFlight--;
            }
        } finally {
            lock.unlock();
        }
    }

    private void lost(AppendEntriesRequestProto request, long sentInRun, Throwable failure) {
        lock.lock();
        try {
            errorsInARow++;
            if (errorsInARow == 1) {
                LOG.info("An append to {} was lost: {}", getFollowerId(), failure.getMessage());
            }
            if (request.getEntriesCount() > 0 && sentInRun == run) {
                // A new leader has no match index yet: retry this append, and let the follower report if it lacks more.
                long match = getFollower().getMatchIndex();
                startRun(match >= 0 ? match + 1 : request.getEntries(0).getIndex());
            }
        } finally {
            lock.unlock();
        }
    }

    private void startRun(long nextIndex) {
        run++;
        probing = true;
        appendsInFlight = 0;
        getFollower().setNextIndex(nextIndex);
    }

    /** @param matched the last index that the follower had acknowledged when the request was sent */
    private void handle(
            AppendEntriesRequestProto request, AppendEntriesReplyProto reply, long sentInRun, long matched) {
        try {
            switch (reply.getResult()) {
                case SUCCESS -> succeeded(reply, sentInRun);
                case NOT_LEADER -> onFollowerTerm(reply.getTerm());
                case INCONSISTENCY -> inconsistent(request, reply, sentInRun, matched);
                case UNRECOGNIZED ->
                    LOG.warn(
                            "{} replied to an append with an unknown result; it may run a newer version",
                            getFollowerId());
            }
            getLeaderState().onAppendEntriesReply(this, reply);
        } catch (RuntimeException e) {
            LOG.error("Failed to handle the append reply of {}", getFollowerId(), e);
        }
    }

    private void succeeded(AppendEntriesReplyProto reply, long sentInRun) {
        lock.lock();
        try {
            errorsInARow = 0;
            if (sentInRun == run && !reply.getIsHearbeat()) {
                probing = false;
            }
        } finally {
            lock.unlock();
        }
        getLeaderState().onFollowerCommitIndex(getFollower(), reply.getFollowerCommit());
        if (getFollower().updateMatchIndex(reply.getMatchIndex())) {
            getFollower().updateNextIndex(reply.getMatchIndex() + 1);
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    private void inconsistent(
            AppendEntriesRequestProto request, AppendEntriesReplyProto reply, long sentInRun, long matched) {
        long first = request.getEntriesCount() == 0 ? -1 : request.getEntries(0).getIndex();
        lock.lock();
        try {
            if (first >= 0) {
                // A follower that has all earlier entries and still refuses these is pulling a snapshot, which may take
                // long.
                errorsInARow = reply.getNextIndex() < first ? 0 : errorsInARow + 1;
            }
            if (sentInRun == run) {
                // A follower whose disk was reverted lacks entries that it has acknowledged. Ratis would not resend
                // them.
                boolean reverted = reply.getNextIndex() <= matched && reply.getNextIndex() != first;
                startRun(reverted ? reply.getNextIndex() : getNextIndexForInconsistency(first, reply.getNextIndex()));
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Ratis would endlessly send snapshot notifications to a follower whose state ends right before our log, because we
     * cannot name the previous entry, and the follower would reply that it already has the snapshot. After that reply
     * it needs no previous entry.
     */
    @Override
    public boolean shouldInstallSnapshot(boolean hasSnapshot) {
        return !continuesBehindItsState() && super.shouldInstallSnapshot(hasSnapshot);
    }

    private boolean continuesBehindItsState() {
        long next = getFollower().getNextIndex();
        long start = getRaftLog().getStartIndex();
        return stateEnd != RaftLog.INVALID_LOG_INDEX
                && next == stateEnd + 1
                && start != RaftLog.INVALID_LOG_INDEX
                && next >= start;
    }

    private void notifySnapshot(TermIndex firstAvailable) {
        InstallSnapshotReplyProto reply = null;
        try {
            getFollower().updateLastRpcSendTime(false);
            reply = getServerRpc().installSnapshot(newInstallSnapshotNotificationRequest(firstAvailable));
        } catch (IOException e) {
            if (!notificationFailed) {
                LOG.info("Failed to send a snapshot notification to {}: {}", getFollowerId(), e.getMessage());
            }
        }
        notificationFailed = reply == null;
        if (reply != null) {
            getFollower().updateLastRpcResponseTime();
            handle(reply, firstAvailable.getIndex());
        }
    }

    private void handle(InstallSnapshotReplyProto reply, long firstAvailable) {
        switch (reply.getResult()) {
            case SNAPSHOT_INSTALLED, ALREADY_INSTALLED -> continueBehind(reply.getSnapshotIndex());
            case SNAPSHOT_UNAVAILABLE -> noSnapshotNeeded(firstAvailable);
            case SUCCESS -> getFollower().setAttemptedToInstallSnapshot();
            case NOT_LEADER -> onFollowerTerm(reply.getTerm());
            case IN_PROGRESS, SNAPSHOT_EXPIRED -> {}
            case CONF_MISMATCH, UNRECOGNIZED ->
                LOG.warn("{} failed to install a snapshot: {}", getFollowerId(), reply.getResult());
        }
    }

    /** The next index was too low: the follower has applied the first entry of our log (MachineAdapter). */
    private void noSnapshotNeeded(long firstAvailable) {
        if (firstAvailable > 0) {
            continueBehind(firstAvailable);
        } else {
            getFollower().setAttemptedToInstallSnapshot();
        }
    }

    private void continueBehind(long index) {
        LOG.info("{} installed a snapshot at index {}", getFollowerId(), index);
        stateEnd = index;
        lock.lock();
        try {
            getFollower().setSnapshotIndex(index);
            getFollower().setAttemptedToInstallSnapshot();
            run++;
            probing = true;
            appendsInFlight = 0;
            getFollower().updateNextIndex(index + 1);
        } finally {
            lock.unlock();
        }
        getLeaderState().onFollowerCommitIndex(getFollower(), index);
    }

    private long errorPauseMillis() {
        int errors = locked(() -> errorsInARow);
        return errors == 0 ? 0 : Math.min(ERROR_PAUSE_MILLIS_MIN << Math.min(errors - 1, 10), ERROR_PAUSE_MILLIS_MAX);
    }

    private long pauseLeftMillis() {
        return -pauseEnd.elapsedTimeMs();
    }

    /** Entries that could not be read just now are tried again soon; everything else wakes the loop or is the next heartbeat. */
    private long waitMillis() {
        if (isIdle()) {
            return IDLE_MILLIS;
        }
        return mayAppend() ? 1 : Math.max(1, getHeartbeatWaitTimeMs());
    }

    /**
     * There is something to send. For an up-to-date follower it is sent immediately on the calling thread, which saves
     * a wake-up per entry; anything else is left to the loop.
     */
    @Override
    public void notifyLogAppender() {
        if (!sendsAtOnce()) {
            loop.wake();
        }
    }

    private boolean sendsAtOnce() {
        if (!lock.tryLock()) {
            return false;
        }
        try {
            boolean keepsUp =
                    !probing && getRaftLog().getNextIndex() - getFollower().getNextIndex() <= AT_ONCE_MAX;
            if (!keepsUp || !isRunning()) {
                return false;
            }
            if (mayAppend()) {
                return sendEntries() && !hasAppendEntries();
            }
            bringNews();
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.debug("Failed to send entries to {}", getFollowerId(), e);
            return false;
        } finally {
            lock.unlock();
        }
    }

    /**
     * The commit index piggybacks on the next entries, and is sent alone if none come soon: sending it after each entry
     * would double the messages and wake-ups. It is sent immediately only to followers with recent linearizable reads,
     * where another reader may be waiting.
     */
    private void bringNews() throws IOException {
        if (!isCommitNews()) {
            return;
        }
        if (updatesRequested.elapsedTimeMs() < EAGER_MILLIS) {
            sendHeartbeat();
        } else if (!newsPutOff) {
            newsPutOff = true;
            getServerRpc().afterNewsDelay(this::sendCommitIndex);
        }
    }

    /** A reader on the follower has requested a read index. */
    void requestedUpdates() {
        lock.lock();
        try {
            updatesRequested = Timestamp.currentTime();
            sendCommitIndex();
        } finally {
            lock.unlock();
        }
    }

    /** Sends the commit index if the follower is behind. */
    private void sendCommitIndex() {
        lock.lock();
        try {
            newsPutOff = false;
            if (isRunning() && isCommitNews()) {
                sendHeartbeat();
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("failed to send the commit index to {}", getFollowerId(), e);
        } finally {
            lock.unlock();
        }
    }
}
