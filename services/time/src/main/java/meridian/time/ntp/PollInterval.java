package meridian.time.ntp;

import java.time.Duration;
import meridian.time.TimeConfig;

/**
 * The polling interval: short at first, for fast synchronisation, then growing while the server is stable or
 * unreachable (RFC 8633).
 */
public final class PollInterval {
    static final int BURST = 4;
    static final Duration BURST_PAUSE = Duration.ofSeconds(2);

    private static final int GOOD_UNTIL_SLOWER = 8;
    private static final int DOUBLED_MOST = 20;
    private static final Duration LONGEST = Duration.ofHours(36);

    private final Duration least;
    private final Duration most;
    private Duration poll;
    private int good;
    private int burstLeft = BURST - 1;
    private int failedPolls;
    private boolean over;

    public PollInterval(TimeConfig.Polling polling) {
        this.least = polling.min();
        this.most = polling.max();
        this.poll = polling.min();
    }

    public void received(Reply reply) {
        switch (reply) {
            case Reply.Response response -> responded();
            case Reply.Kiss kiss when kiss.slower() -> slow();
            case Reply.Kiss kiss when kiss.never() -> over = true;
            default -> failedPolls++;
        }
    }

    private void responded() {
        failedPolls = 0;
        burstLeft = Math.max(0, burstLeft - 1);
        good++;
        if (good >= GOOD_UNTIL_SLOWER && poll.compareTo(most) < 0) {
            poll = shorter(poll.multipliedBy(2), most);
            good = 0;
        }
    }

    /** Increases the interval, even beyond the configured one. */
    private void slow() {
        burstLeft = 0;
        good = 0;
        poll = shorter(poll.multipliedBy(2), LONGEST);
    }

    /** Restarts after synchronisation was lost. A server's rate limit still applies. */
    public void expedite() {
        burstLeft = BURST - 1;
        failedPolls = 0;
        good = 0;
        poll = poll.compareTo(most) > 0 ? poll : least;
    }

    /** Restarts for a new server without rate limits; more slowly the longer none has responded. */
    void reset() {
        over = false;
        poll = least;
        burstLeft = BURST - 1;
        good = 0;
    }

    public Duration pause() {
        return burstLeft > 0
                ? shorter(BURST_PAUSE.multipliedBy(1L << Math.min(failedPolls, DOUBLED_MOST)), poll)
                : poll;
    }

    /** The regular polling interval. */
    Duration poll() {
        return poll;
    }

    /** Whether the server has denied access. */
    boolean isOver() {
        return over;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
