package meridian.raft;

import meridian.base.Durations;
import meridian.base.Ticker;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.server.raftlog.RaftLog;

/** Measures the fsync latency of Ratis' log. Used only by the log's single writer thread. */
final class FsyncTimer implements Timekeeper, Timekeeper.Context {
    private final Ticker ticker;
    private final Durations durations = new Durations();
    private long begin;

    FsyncTimer(Ticker ticker) {
        this.ticker = ticker;
    }

    /** The log got its timer from {@link NoRatisMetrics}. */
    static Durations of(RaftLog log) {
        return log.getRaftLogMetrics() instanceof SegmentedRaftLogMetrics metrics
                        && metrics.getSyncTimer() instanceof FsyncTimer timer
                ? timer.durations
                : new Durations();
    }

    @Override
    public Context time() {
        begin = ticker.nanos();
        return this;
    }

    @Override
    public long stop() {
        long nanos = ticker.nanos() - begin;
        durations.add(begin, begin + nanos);
        return nanos;
    }
}
