package meridian.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import meridian.server.RequestMemory;
import meridian.server.Tasks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CallQuotasTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String LARGE = "\"" + "x".repeat(1_400_000) + "\"";

    private final CallQuotas quotas = new CallQuotas(64 << 20);
    private final CountDownLatch end = new CountDownLatch(1);
    private final Semaphore loaded = new Semaphore(0);

    @AfterEach
    void endWatches() {
        end.countDown();
    }

    private CompletableFuture<String> run(String user, String operation, String json) {
        Callable<String> call = () -> switch (operation) {
            case "watch" -> Boolean.toString(end.await(1, TimeUnit.HOURS));
            case "load" -> {
                RequestMemory.charge(Long.parseLong(json) << 20);
                loaded.release();
                yield Boolean.toString(end.await(1, TimeUnit.HOURS));
            }
            case "recurse" -> throw new StackOverflowError("too deep");
            default -> json;
        };
        return user.equals("root")
                ? quotas.runForRoot(operation, json.length(), call)
                : quotas.runForUser(user, json.length(), call);
    }

    /** Returns the calls that were admitted. */
    private List<CompletableFuture<String>> watch(String user, int calls, String json) {
        return IntStream.range(0, calls)
                .mapToObj(_ -> run(user, "watch", json))
                .filter(call -> !call.isDone())
                .toList();
    }

    @Test
    void the_waiting_calls_of_one_user_block_no_other_user() {
        assertThat(watch("reader", 1000, "true")).hasSize(64);

        assertThat(run("ann", "echo", "1")).succeedsWithin(TIMEOUT).isEqualTo("1");
    }

    @Test
    void all_users_together_do_not_block_root() {
        IntStream.range(0, 10).forEach(user -> watch("user" + user, 100, "true"));

        assertThat(run("ann", "echo", "1")).isCompletedExceptionally();
        assertThat(run("root", "echo", "1")).succeedsWithin(TIMEOUT).isEqualTo("1");
    }

    @Test
    void one_operation_of_root_does_not_block_its_others() {
        watch("root", 1000, "true");

        assertThat(run("root", "echo", "1")).succeedsWithin(TIMEOUT).isEqualTo("1");
    }

    @Test
    void large_requests_are_charged_by_their_size() {
        assertThat(watch("reader", 24, LARGE)).hasSize(1);

        assertThat(run("ann", "echo", LARGE)).succeedsWithin(TIMEOUT).isEqualTo(LARGE);
    }

    /** Returns when the call has been charged for these mebibytes. */
    private CompletableFuture<String> load(String user, int mebibytes) {
        CompletableFuture<String> call = run(user, "load", Integer.toString(mebibytes));
        loaded.acquireUninterruptibly();
        return call;
    }

    @Test
    void work_is_charged_and_only_one_call_of_a_user_exceeds_the_share() {
        List<CompletableFuture<String>> calls = List.of(load("reader", 12), load("reader", 500), load("ann", 500));

        assertThat(run("reader", "load", "12"))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("too many requests");
        assertThat(run("reader", "echo", "1")).succeedsWithin(TIMEOUT);

        end.countDown();
        calls.forEach(CompletableFuture::join);
        assertThat(run("reader", "load", "500")).succeedsWithin(TIMEOUT);
    }

    @Test
    void a_call_that_has_ended_is_no_longer_charged() {
        List<CompletableFuture<String>> calls = watch("reader", 64, "true");
        end.countDown();
        calls.forEach(CompletableFuture::join);

        assertThat(run("reader", "echo", LARGE)).succeedsWithin(TIMEOUT);
    }

    @Test
    void an_error_in_a_handler_fails_its_call_and_is_counted() {

        long before = Tasks.unexpectedErrors();

        assertThat(run("root", "recurse", "1"))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("too deep");
        assertThat(Tasks.unexpectedErrors()).isGreaterThan(before);
    }
}
