package meridian.bench.time;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.bench.BenchFailure;
import meridian.bench.RunningSystem;
import meridian.time.Now;
import meridian.time.TimeConfig;
import meridian.time.Timekeeper;
import meridian.time.nts.Secrets;

/** A node's clock in this process, with a server that serves the machine's time. */
final class SourceOfTime {
    private static final Duration KNOWN_WITHIN = Duration.ofSeconds(30);

    private SourceOfTime() {}

    /** Polls the server at this interval, and returns when synchronised. */
    static Timekeeper follow(RunningSystem server, Duration every) {
        TimeConfig.Polling polling = new TimeConfig.Polling(every, every, Duration.ofMillis(500));
        TimeConfig config = TimeConfig.requesting(
                server.endpoints().stream().map(TimeConfig.Server::of).toList(), polling);
        Ticker ticker = Machine.ticker();
        Timekeeper keeper = Timekeeper.open(config, Secrets.none(), Machine.clock(), ticker, Machine.randomness());
        long begun = ticker.nanos();
        while (keeper.now().state() != Now.State.SYNCHRONISED) {
            if (ticker.since(begun).compareTo(KNOWN_WITHIN) > 0) {
                throw new BenchFailure("No time from the server within " + KNOWN_WITHIN.toSeconds() + " s.");
            }
            LockSupport.parkNanos(1_000_000);
        }
        return keeper;
    }
}
