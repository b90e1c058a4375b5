package meridian.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which requests are retried, by counting those that arrive at the node. */
@Tag("node")
@Timeout(120)
class OutcomeTest {
    private ScriptedNode node;
    private Meridian client;

    @BeforeEach
    void start() throws IOException {
        node = new ScriptedNode();
        client = builder(node.address()).connect();
    }

    private static MeridianBuilder builder(String addresses) {
        return Meridian.builder(addresses).nodeRest(Duration.ofMillis(1), Duration.ofMillis(5));
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    @Test
    void a_write_that_was_not_applied_is_retried() {
        node.fail(Status.UNAVAILABLE, "etcdserver: no leader")
                .fail(Status.UNAVAILABLE, "etcdserver: leader changed")
                .fail(Status.UNAVAILABLE, "etcdserver: server stopped")
                .fail(Status.RESOURCE_EXHAUSTED, "etcdserver: too many requests")
                .fail(Status.UNAVAILABLE, "whatever", "not-applied");
        assertThat(client.kv().put("k", "v")).isEqualTo(7);
        assertThat(node.requested()).isEqualTo(6);
    }

    @Test
    void a_write_with_unknown_outcome_is_never_retried() {
        node.fail(Status.UNAVAILABLE, "etcdserver: request timed out");
        unknown(1);
        node.fail(Status.UNAVAILABLE, "etcdserver: request timed out, possibly due to connection lost");
        unknown(2);
        node.fail(Status.UNAVAILABLE, "etcdserver: no leader", "unknown");
        unknown(3);
        node.fail(Status.UNAVAILABLE, "Connection reset by peer");
        unknown(4);
        node.fail(Status.UNKNOWN, "something");
        unknown(5);
        node.fail(Status.INTERNAL, "meridian: internal error, see the node's log");
        unknown(6);
    }

    private void unknown(int requested) {
        assertThatThrownBy(() -> client.kv().put("k", "v"))
                .isInstanceOfSatisfying(
                        OutcomeUnknownException.class,
                        e -> assertThat(e.mayHaveHappened()).isTrue())
                .hasMessageContaining("may have happened or not");
        assertThat(node.requested()).isEqualTo(requested);
    }

    @Test
    void a_write_whose_connection_breaks_is_unknown() {
        node.hangUp();
        unknown(1);
    }

    @Test
    void a_write_that_times_out_is_unknown() {
        node.sayNothing();
        try (Meridian impatient =
                builder(node.address()).timeLimit(Duration.ofMillis(500)).connect()) {
            assertThatThrownBy(() -> impatient.kv().put("k", "v")).isInstanceOf(OutcomeUnknownException.class);
        }
        assertThat(node.requested()).isEqualTo(1);
    }

    @Test
    void a_write_that_was_never_sent_is_retried_elsewhere() throws IOException {
        String unreachable;
        try (ScriptedNode gone = new ScriptedNode()) {
            unreachable = gone.address();
        }
        try (Meridian both = builder(unreachable + "," + node.address()).connect()) {
            for (int i = 1; i <= 10; i++) {
                both.kv().put("k", "v");
                assertThat(node.requested()).isEqualTo(i);
            }
        }
    }

    @Test
    void a_read_is_always_retried() {
        node.fail(Status.UNAVAILABLE, "etcdserver: request timed out")
                .fail(Status.UNKNOWN, "something")
                .sayNothing()
                .fail(Status.UNAVAILABLE, "Connection reset by peer");
        try (Meridian impatient = builder(node.address())
                .attemptLimit(Duration.ofMillis(300))
                .timeLimit(Duration.ofSeconds(60))
                .connect()) {
            assertThat(impatient.kv().get("k")).isEmpty();
        }
        assertThat(node.requested()).isEqualTo(5);
    }

    @Test
    void a_read_without_a_response_times_out_as_not_applied() {
        for (int i = 0; i < 20; i++) {
            node.sayNothing();
        }
        try (Meridian impatient = builder(node.address())
                .attemptLimit(Duration.ofMillis(100))
                .timeLimit(Duration.ofMillis(300))
                .connect()) {
            assertThatThrownBy(() -> impatient.kv().get("k")).isInstanceOf(NotAppliedException.class);
        }
    }

    @Test
    void a_refused_request_is_not_retried() {
        node.fail(Status.INVALID_ARGUMENT, "etcdserver: key is not provided");
        assertThatThrownBy(() -> client.kv().put("k", "v")).isInstanceOf(InvalidRequestException.class);
        node.fail(Status.PERMISSION_DENIED, "etcdserver: permission denied");
        assertThatThrownBy(() -> client.kv().put("k", "v")).isInstanceOf(AccessException.class);
        node.fail(Status.UNAUTHENTICATED, "etcdserver: invalid auth token");
        assertThatThrownBy(() -> client.kv().put("k", "v")).isInstanceOf(AccessException.class);
        assertThat(node.requested()).isEqualTo(3);
    }

    @Test
    void cancelling_a_call_ends_it() {
        node.sayNothing();
        CompletableFuture<Long> put = client.kv().putAsync("k", "v");
        Await.until("it arrives", () -> node.requested() == 1);
        assertThat(put.cancel(true)).isTrue();
        assertThat(client.kv().put("k", "v")).isEqualTo(7);
    }

    @Test
    void an_interrupted_write_that_was_sent_is_unknown() throws Exception {
        node.sayNothing();
        Writer writer = new Writer(client);
        Await.until("it arrives", () -> node.requested() == 1);
        assertThat(writer.interrupted()).isInstanceOf(OutcomeUnknownException.class);
    }

    /** A writing thread and its outcome. */
    private static final class Writer {
        private final CompletableFuture<Object> end = new CompletableFuture<>();
        private final Thread thread;

        Writer(Meridian by) {
            thread = Thread.ofVirtual().start(() -> {
                try {
                    end.complete(by.kv().put("k", "v"));
                } catch (MeridianException e) {
                    end.complete(e);
                }
            });
        }

        Object interrupted() throws Exception {
            thread.interrupt();
            return end.get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void a_write_that_was_refused_for_its_token_and_interrupted_did_not_happen() throws Exception {
        node.fail(Status.UNAUTHENTICATED, "etcdserver: invalid auth token");
        try (Meridian ann = builder(node.address()).login("ann", "anns").connect()) {
            Writer writer = new Writer(ann);
            Await.until("it logs in again", () -> node.logins() == 2);
            assertThat(writer.interrupted()).isInstanceOf(NotAppliedException.class);
        }
    }

    @Test
    void in_flight_calls_are_limited() {
        node.sayNothing();
        try (Meridian narrow = builder(node.address()).callsMax(1).connect()) {
            CompletableFuture<Long> first = narrow.kv().putAsync("k", "v");
            Await.until("it arrives", () -> node.requested() == 1);
            assertThatThrownBy(() -> narrow.kv().put("k", "v"))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("callsMax");
            first.cancel(true);
            assertThat(narrow.kv().put("k", "v")).isEqualTo(7);
        }
        assertThat(node.requested()).isEqualTo(2);
    }

    @Test
    void closing_the_client_ends_in_flight_calls() {
        node.sayNothing();
        CompletableFuture<Long> put = client.kv().putAsync("k", "v");
        Await.until("it arrives", () -> node.requested() == 1);
        client.close();
        Await.until("it ends", put::isCompletedExceptionally);
        assertThat(put.exceptionNow()).isInstanceOf(OutcomeUnknownException.class);
    }
}
