package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.edge.Gateway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Retries and hedged requests. */
@Tag("node")
class RetryTest {
    private static final String PUT = "PUT /%s HTTP/1.1\nHost: a\nContent-Length: 5\n\nhello";

    private static Gateway gateway(String settings, String... endpoints) {
        return Gateways.of("""
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {api: {endpoints: ["%s"], %s}}
                routes: [{service: api}]
                """.formatted(String.join("\", \"", endpoints), settings));
    }

    /** Responds with the request body. */
    private static void echo(Conversation gateway) throws IOException {
        for (String request = gateway.hearMessage(); !request.isEmpty(); request = gateway.hearMessage()) {
            gateway.send("HTTP/1.1 200 OK\nContent-Length: 5\n\n" + request.substring(request.length() - 5));
        }
    }

    private static RawOrigin.Talk after(long millis, RawOrigin.Talk talk) {
        return gateway -> {
            Pause.of(Duration.ofMillis(millis));
            talk.with(gateway);
        };
    }

    @Test
    void hedging_does_not_shorten_the_first_attempt() throws Exception {
        try (RawOrigin one = new RawOrigin(after(900, RetryTest::echo));
                RawOrigin other = new RawOrigin(after(900, RetryTest::echo));
                Gateway gateway = gateway(
                        "timeouts: {connect: 300ms}, retries: {hedge: {after: 50ms}, budget: 100}",
                        one.address(),
                        other.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send(PUT.formatted(1));
            assertThat(client.hearMessage()).startsWith("HTTP/1.1 200 ").endsWith("hello");
            assertThat(one.connections() + other.connections()).isEqualTo(2);
        }
    }

    @Test
    void the_second_endpoint_gets_the_whole_request_though_the_first_cannot_be_reached() throws Exception {
        try (DeafOrigin deaf = new DeafOrigin();
                RawOrigin origin = new RawOrigin(RetryTest::echo);
                Gateway gateway =
                        gateway("retries: {hedge: {after: 50ms}, attempts-max: 2}", deaf.address(), origin.address())) {
            for (int i = 0; i < 4; i++) {
                try (Conversation client =
                        Conversation.with(gateway.address("web").getPort())) {
                    client.send(PUT.formatted(i));
                    assertThat(client.hearMessage()).startsWith("HTTP/1.1 200 ").endsWith("hello");
                }
            }
        }
    }

    @Test
    void the_second_endpoint_gets_the_whole_request_though_the_first_breaks_meanwhile() throws Exception {
        try (RawOrigin broken = new RawOrigin(after(700, Conversation::hearMessage));
                DeafOrigin slow = new DeafOrigin();
                Gateway gateway =
                        gateway("retries: {hedge: {after: 50ms}, attempts-max: 2}", broken.address(), slow.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send(PUT.formatted(1));
            slow.hearAfter(Duration.ofMillis(900), RetryTest::echo);
            assertThat(client.hearMessage()).startsWith("HTTP/1.1 200 ").endsWith("hello");
        }
    }

    /** More of the request arrives between connections, so that the total exceeds the retry buffer. */
    @Test
    void the_second_endpoint_gets_a_long_request_from_its_start() throws Exception {
        CountDownLatch broken = new CountDownLatch(1);
        try (RawOrigin first = new RawOrigin(gateway -> {
                    gateway.hearHead();
                    gateway.receive(40_000);
                    gateway.sayNoMore();
                    assertThat(gateway.isOver()).isTrue();
                    broken.countDown();
                });
                DeafOrigin slow = new DeafOrigin();
                Gateway gateway = gateway("balance: {by: round-robin}", first.address(), slow.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("PUT / HTTP/1.1\nHost: a\nContent-Length: 100000\n\n" + "x".repeat(40_000));
            assertThat(broken.await(10, TimeUnit.SECONDS)).isTrue();
            client.send("x".repeat(59_995) + "hello");
            slow.hearAfter(Duration.ofMillis(100), RetryTest::echo);
            assertThat(client.hearMessage()).startsWith("HTTP/1.1 200 ").endsWith("hello");
        }
    }

    @Test
    void an_undelivered_request_is_retried_whatever_its_method() throws Exception {
        try (DeafOrigin deaf = new DeafOrigin();
                RawOrigin origin = new RawOrigin(RetryTest::echo);
                Gateway gateway = gateway("timeouts: {connect: 300ms}", deaf.address(), origin.address())) {
            for (int i = 0; i < 4; i++) {
                try (Conversation client =
                        Conversation.with(gateway.address("web").getPort())) {
                    client.send("POST / HTTP/1.1\nHost: a\nContent-Length: 5\n\nhe");
                    client.send("llo");
                    assertThat(client.hearMessage()).startsWith("HTTP/1.1 200 ").endsWith("hello");
                }
            }
        }
    }

    @Test
    void the_overall_timeout_covers_all_attempts() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        try (RawOrigin silent = new RawOrigin(gateway -> {
                    gateway.hearMessage();
                    requests.incrementAndGet();
                    assertThat(gateway.isOver()).isTrue();
                });
                Gateway gateway = gateway("timeouts: {whole: 700ms, answer: 400ms}", silent.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send(PUT.formatted(1));
            assertThat(client.hearMessage()).startsWith("HTTP/1.1 504 ");
            assertThat(requests).hasValueLessThan(3);
        }
    }
}
