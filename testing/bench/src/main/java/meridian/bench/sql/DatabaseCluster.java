package meridian.bench.sql;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.bench.process.ChildProcess;

/** A primary and two standbys. */
abstract class DatabaseCluster {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** With all three hosts, for the user {@code meridian}. */
    abstract String jdbcUrl();

    /** Restarts what was killed, and returns when both standbys stream. */
    abstract void recover();

    abstract void switchOver();

    /** The process that manages the primary. */
    abstract long primaryPid();

    final void killPrimary() {
        ProcessHandle manager = ProcessHandle.of(primaryPid()).orElseThrow();
        Stream.concat(Stream.of(manager), servers(manager)).toList().forEach(ProcessHandle::destroyForcibly);
    }

    Stream<ProcessHandle> servers(ProcessHandle manager) {
        return manager.descendants();
    }

    /** The longest time between two commits of a client that reconnects, in seconds. */
    final double outage(Runnable fault) {
        recover();
        CompletableFuture<?> injected = CompletableFuture.runAsync(
                fault, CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS, Thread::startVirtualThread));
        long last = Machine.ticker().nanos();
        long longest = 0;
        for (boolean interrupted = false; Machine.ticker().nanos() - last < TIMEOUT.toNanos(); interrupted = true) {
            try (Connection connection = DriverManager.getConnection(jdbcUrl()
                            + "?user=meridian&targetServerType=primary&hostRecheckSeconds=0&socketTimeout=10");
                    Statement statement = connection.createStatement()) {
                do {
                    statement.execute("INSERT INTO pgbench_history DEFAULT VALUES");
                    longest = Math.max(longest, Machine.ticker().nanos() - last);
                    last = Machine.ticker().nanos();
                    pause();
                } while (!injected.isCompletedExceptionally() && !(interrupted && injected.isDone()));
                injected.join();
                return longest / 1e9;
            } catch (SQLException _) {
                pause();
            }
        }
        throw new BenchFailure("Writes did not resume.");
    }

    private static void pause() {
        LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
    }

    static String run(Object... command) {
        return ChildProcess.output(Stream.of(command).map(Object::toString).toList(), TIMEOUT)
                .collect(Collectors.joining("\n"));
    }

    /** The first group of the first match. */
    static String find(String regex, String text) {
        return Pattern.compile(regex, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow(() -> new BenchFailure("Expected " + regex + " in: " + text))
                .group(1);
    }
}
