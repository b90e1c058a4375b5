package meridian.server;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.server.config.InvalidConfigException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** It replaces the process's handler of uncaught exceptions with that of a node. */
@Isolated
class TasksTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<String> stops = new CopyOnWriteArrayList<>();
    private Thread.@Nullable UncaughtExceptionHandler previous;
    private long errorsBefore;

    @BeforeEach
    void installHandler() {
        previous = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler(Tasks.handler((what, _) -> stops.add(what)));
        errorsBefore = Tasks.unexpectedErrors();
    }

    @AfterEach
    void restoreHandler() {
        Thread.setDefaultUncaughtExceptionHandler(previous);
    }

    private static void overflow() {
        throw new StackOverflowError();
    }

    private static void overflowOn(ThreadFactory threads) throws InterruptedException {
        Thread thread = threads.newThread(TasksTest::overflow);
        thread.start();
        thread.join();
    }

    private long errors() {
        return Tasks.unexpectedErrors() - errorsBefore;
    }

    @Test
    void an_error_fails_its_request_and_is_counted() {
        assertThat(Tasks.run(TasksTest::overflow))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(StackOverflowError.class);
        assertThat(errors()).isOne();
        assertThat(stops).isEmpty();
    }

    @Test
    void an_error_in_a_pool_or_in_a_thread_of_a_library_does_not_stop_the_node() throws InterruptedException {
        overflowOn(Tasks.threads("pool-"));
        overflowOn(Thread::new);

        assertThat(errors()).isEqualTo(2);
        assertThat(stops).isEmpty();
    }

    @Test
    void an_error_in_a_thread_that_owns_replicated_state_stops_the_node() throws InterruptedException {
        overflowOn(Tasks.stateThreads("acceptor"));

        assertThat(stops).containsExactly("thread acceptor died");
    }

    @Test
    void a_service_runs_again_after_an_error() throws InterruptedException {
        AtomicInteger runs = new AtomicInteger();

        Tasks.startService("poller", () -> {
                    if (runs.incrementAndGet() == 1) {
                        overflow();
                    }
                })
                .join();

        assertThat(runs).hasValue(2);
        assertThat(errors()).isOne();
    }

    @Test
    void an_interrupt_ends_a_service_that_keeps_failing() throws InterruptedException {
        Thread thread = Tasks.startService("poller", TasksTest::overflow);
        thread.interrupt();

        assertThat(thread.join(TIMEOUT)).isTrue();
    }

    @Test
    void refusals_and_failures_of_the_network_are_no_bugs() {
        assertThat(List.of(
                        new Refusal(REFUSED, "no"),
                        new IOException("reset"),
                        new DecoderException("not HTTP"),
                        new DecoderException(new IllegalArgumentException("invalid header")),
                        new CancellationException(),
                        new InvalidConfigException(List.of()),
                        new CompletionException(new Refusal(INVALID, "no", new NumberFormatException()))))
                .noneMatch(Tasks::isBug);
        assertThat(List.of(
                        new NullPointerException(),
                        new IllegalArgumentException(),
                        new IllegalStateException(),
                        new NoSuchElementException(),
                        new CompletionException(new NumberFormatException()),
                        new DecoderException(new IndexOutOfBoundsException()),
                        new CompletionException(new AssertionError())))
                .allMatch(Tasks::isBug);
    }

    @Test
    void a_failure_without_a_message_is_still_described() {
        assertThat(Tasks.messageOf(new ExecutionException(new TimeoutException())))
                .isEqualTo("it timed out");
        assertThat(Tasks.messageOf(new CompletionException(new IllegalStateException())))
                .isEqualTo("IllegalStateException");
        assertThat(Tasks.messageOf(new ExecutionException(new IOException("disk full"))))
                .isEqualTo("disk full");
    }

    @Test
    void it_needs_no_netty_since_the_worker_of_queries_has_none() throws IOException {
        try (InputStream code = Objects.requireNonNull(Tasks.class.getResourceAsStream("Tasks.class"))) {
            // A class file names the classes that it links to with slashes.
            assertThat(new String(code.readAllBytes(), StandardCharsets.ISO_8859_1).contains("io/netty/"))
                    .isFalse();
        }
    }
}
