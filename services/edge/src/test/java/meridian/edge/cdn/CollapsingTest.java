package meridian.edge.cdn;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Concurrent misses. */
class CollapsingTest extends WithCachingGateway {
    private final CountDownLatch release = new CountDownLatch(1);

    private List<RawClient.Call> waiting(int count, IntFunction<String> header) {
        long before = gateway.underWay();
        List<RawClient.Call> calls = IntStream.range(0, count)
                .mapToObj(i -> client.beginGet("/", header.apply(i)))
                .toList();
        awaitRequestsInFlight(before + count);
        return calls;
    }

    private void respondWhenReleased(ScriptedOrigin.Script script) {
        origin.script((request, out) -> {
            release.await();
            script.respond(request, out);
        });
    }

    @Test
    void a_thousand_clients_on_a_cold_key_cause_one_request() {
        start();
        respondWhenReleased((_, out) -> out.send(200, "shared", FRESH));
        List<RawClient.Call> calls = waiting(1_000, i -> "X-Client: " + i);
        release.countDown();
        assertThat(calls).extracting(call -> call.response().text()).containsOnly("shared");
        assertThat(origin.count()).isEqualTo(1);
    }

    @Test
    void the_body_streams_to_all_waiters_even_if_the_first_leaves() throws IOException {
        start();
        origin.script((_, out) -> {
            out.head(200, FRESH, "Content-Length: 10");
            out.write("first");
            release.await();
            out.write("-last");
        });
        try (RawClient.Call first = client.beginGet("/")) {
            first.head();
            assertThat(first.in().readNBytes(5)).asString().isEqualTo("first");
        }
        awaitRequestsInFlight(0);
        try (RawClient.Call late = client.beginGet("/")) {
            assertThat(late.head().cacheStatus()).contains("collapsed");
            assertThat(late.in().readNBytes(5)).asString().isEqualTo("first");
            release.countDown();
            assertThat(late.in().readNBytes(5)).asString().isEqualTo("-last");
        }
        assertThat(client.get("/").text()).isEqualTo("first-last");
        assertThat(origin.count()).isEqualTo(1);
    }

    @Test
    void a_private_response_goes_only_to_the_client_that_caused_it() {
        start();
        respondWhenReleased((request, out) -> out.send(200, request.header("cookie"), "Cache-Control: private"));
        List<RawClient.Call> calls = waiting(20, i -> "Cookie: user=" + i);
        release.countDown();
        assertThat(calls)
                .extracting(call -> call.response().text())
                .isEqualTo(IntStream.range(0, 20).mapToObj(i -> "user=" + i).toList());
    }

    @Test
    void waiters_for_another_variant_get_their_own() {
        start();
        respondWhenReleased(
                (request, out) -> out.send(200, request.header("accept-language"), FRESH, "Vary: Accept-Language"));
        List<RawClient.Call> calls = waiting(30, i -> "Accept-Language: l" + i % 3);
        release.countDown();
        assertThat(calls)
                .extracting(call -> call.response().text())
                .isEqualTo(IntStream.range(0, 30).mapToObj(i -> "l" + i % 3).toList());
        assertThat(origin.count()).isEqualTo(3);
    }

    @Test
    void requests_do_not_wait_for_each_other_after_a_response_that_was_not_storable() {
        start();
        origin.respondWith("Cache-Control: no-store");
        client.get("/");
        respondWhenReleased((_, out) -> out.send(200, "storable", FRESH));
        List<RawClient.Call> calls = waiting(5, i -> "X-Client: " + i);
        await(6, origin::count);
        release.countDown();
        calls.forEach(RawClient.Call::response);
        assertThat(client.get("/").isHit()).isTrue();
    }

    @Test
    void a_truncated_response_fails_for_all_waiters_and_is_not_stored() {
        start();
        respondWhenReleased((_, out) -> {
            out.head(200, FRESH, "Transfer-Encoding: chunked");
            out.chunk("part");
            out.stream().close();
        });
        List<RawClient.Call> calls = waiting(3, i -> "X-Client: " + i);
        release.countDown();
        calls.forEach(call -> assertThatThrownBy(call::response).isInstanceOf(UncheckedIOException.class));
        origin.respondWith(FRESH);
        assertThat(client.get("/").cacheStatus()).contains("uri-miss");
        await(0.0, () -> metric("meridian_edge_cache_bytes{tier=\"buffers\"}"));
    }

    @Test
    void a_response_that_outgrows_the_limit_reaches_all_waiters() {
        start("true", "object-max: 64KiB, slice: 64KiB");
        respondWhenReleased((_, out) -> {
            out.head(200, FRESH, "Transfer-Encoding: chunked");
            for (int i = 0; i < 1_000; i++) {
                out.chunk("%05d".formatted(i).repeat(2_000));
            }
            out.chunk("");
        });
        List<CompletableFuture<Message>> responses = waiting(3, i -> "X-Client: " + i).stream()
                .map(call -> CompletableFuture.supplyAsync(call::response, Thread::startVirtualThread))
                .toList();
        release.countDown();
        String expected = IntStream.range(0, 1_000)
                .mapToObj(i -> "%05d".formatted(i).repeat(2_000))
                .collect(Collectors.joining());
        assertThat(responses).allMatch(response -> response.join().text().equals(expected));
        assertThat(metric("meridian_edge_cache_objects{tier=\"memory\"}")).isZero();
        await(0.0, () -> metric("meridian_edge_cache_bytes{tier=\"buffers\"}"));
    }

    /** The response has 20 MB, more than the sockets buffer. */
    @Test
    void a_client_that_does_not_read_stalls_no_other() {
        start("true", "object-max: 8MiB");
        respondWhenReleased((_, out) -> {
            out.head(200, FRESH, "Transfer-Encoding: chunked");
            for (int i = 0; i < 400; i++) {
                out.chunk("a".repeat(50_000));
            }
            out.chunk("");
        });
        List<RawClient.Call> calls = waiting(2, i -> "X-Client: " + i);
        release.countDown();
        assertThat(calls.getLast().response().body()).hasSize(20_000_000);
        assertThat(calls.getFirst().response().body()).hasSize(20_000_000);
        assertThat(client.get("/").cacheStatus()).endsWith("detail=too-large");
    }

    @Test
    void a_waiter_that_needs_its_own_request_gets_no_mix_of_two_responses() throws IOException {
        start("true", "object-max: 64KiB, slice: 64KiB");
        origin.script((_, out) -> {
            out.head(200, FRESH, "Transfer-Encoding: chunked");
            out.chunk("v" + out.number());
            release.await();
            out.chunk("x".repeat(100_000));
            out.chunk("");
        });
        List<RawClient.Call> calls = waiting(2, i -> "X-Client: " + i);
        for (RawClient.Call call : calls) {
            call.head();
            assertThat(call.in().readNBytes(7)).asString().isEqualTo("2\r\nv1\r\n");
        }
        release.countDown();
        Message chunked = new Message("", Map.of("transfer-encoding", "chunked"), new byte[0]);
        assertThat(calls)
                .filteredOn(call -> catchThrowable(() -> chunked.readBody(call.in())) != null)
                .hasSize(1);
    }

    @Test
    void a_response_is_stored_again_once_it_has_become_small() {
        start("true", "object-max: 64KiB, slice: 64KiB");
        origin.script((_, out) -> {
            out.head(200, FRESH, "Transfer-Encoding: chunked");
            out.chunk("x".repeat(out.number() == 1 ? 100_000 : 10));
            out.chunk("");
        });
        assertThat(IntStream.range(0, 4).mapToObj(_ -> client.get("/").isHit()))
                .containsExactly(false, false, false, true);
    }

    @Test
    void an_endless_response_is_canceled_when_its_client_leaves() throws Exception {
        start();
        origin.script((_, out) -> {
            out.head(200, "Cache-Control: no-store", "Transfer-Encoding: chunked");
            try {
                for (int i = 0; i < 100_000; i++) {
                    out.chunk("x".repeat(60_000));
                }
            } catch (IOException _) {
                release.countDown();
            }
        });
        try (RawClient.Call call = client.beginGet("/")) {
            call.head();
        }
        release.await();
        await(0.0, () -> metric("meridian_edge_cache_bytes{tier=\"buffers\"}"));
    }
}
