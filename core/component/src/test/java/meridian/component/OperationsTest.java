package meridian.component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.BooleanNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import meridian.access.Caller;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OperationsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String LARGE = "\"" + "x".repeat(1_400_000) + "\"";

    private final Operations operations =
            new Operations(caller -> Caller.nameOf(caller).equals("root"), 64 << 20);
    private final CountDownLatch end = new CountDownLatch(1);

    @BeforeEach
    void register() {
        operations.handleForUsers("watch", (_, _) -> {
            end.await();
            return BooleanNode.TRUE;
        });
        operations.handleForUsers("echo", (_, json) -> Operations.parse(json));
    }

    @AfterEach
    void endWatches() {
        end.countDown();
    }

    private CompletableFuture<String> run(String user, String operation, String json) {
        return operations.run(new Operations.Client(new Caller.Certified(user), ""), operation, json);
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

    @Test
    void a_call_that_has_ended_is_no_longer_charged() {
        List<CompletableFuture<String>> calls = watch("reader", 64, "true");
        end.countDown();
        calls.forEach(CompletableFuture::join);

        assertThat(run("reader", "echo", LARGE)).succeedsWithin(TIMEOUT);
    }

    @Test
    void a_request_with_very_many_values_is_refused() {
        assertThat(run("ann", "echo", "[" + "{},".repeat(400_000) + "{}]"))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("Token count");
    }

    @Test
    void an_error_in_a_handler_fails_its_call_and_is_counted() {
        operations.handle("recurse", _ -> {
            throw new StackOverflowError("too deep");
        });
        long before = Tasks.unexpectedErrors();

        assertThat(run("root", "recurse", "1"))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("too deep");
        assertThat(Tasks.unexpectedErrors()).isGreaterThan(before);
    }

    record Selection(String name, @Nullable String region) {}

    record Resize(Selection selection, int size) {}

    @Test
    void a_request_needs_all_fields_that_are_not_nullable() {
        assertThat(Operations.parse("{\"selection\": {\"name\": \"web\"}}", Resize.class))
                .isEqualTo(new Resize(new Selection("web", null), 0));
        assertThatThrownBy(() -> Operations.parse("{\"selection\": {}}", Resize.class))
                .hasMessage("The request lacks the field \"name\".");
        assertThatThrownBy(() -> Operations.parse("null", String.class)).hasMessage("The request lacks its body.");
    }
}
