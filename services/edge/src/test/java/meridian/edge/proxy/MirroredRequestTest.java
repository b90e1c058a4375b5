package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import meridian.edge.Gateway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
class MirroredRequestTest {
    /** No client could speak the new protocol with the mirror, and its connection would look idle. */
    @Test
    void an_upgrade_request_is_not_mirrored() throws Exception {
        BlockingQueue<String> copies = new LinkedBlockingQueue<>();
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    String response = gateway.hearHead().contains("/chat")
                            ? "HTTP/1.1 101 Switching Protocols\nConnection: upgrade\nUpgrade: chat\n\n"
                            : "HTTP/1.1 200 OK\nConnection: close\nContent-Length: 0\n\n";
                    gateway.send(response);
                });
                RawOrigin copy = new RawOrigin(gateway -> {
                    copies.add(gateway.hearHead().lines().findFirst().orElse("nothing"));
                    gateway.send("HTTP/1.1 204 No Content\nConnection: close\n\n");
                });
                Gateway gateway = Gateways.of("""
                        listeners: {web: {address: "127.0.0.1:0"}}
                        loops: {threads: 1}
                        services: {api: {endpoints: ["%s"]}, copy: {endpoints: ["%s"]}}
                        routes: [{service: api, mirror: {service: copy}}]
                        """.formatted(origin.address(), copy.address()))) {
            for (String path : List.of("/chat", "/plain")) {
                try (Conversation client =
                        Conversation.with(gateway.address("web").getPort())) {
                    client.send("GET " + path + " HTTP/1.1\nHost: a\nConnection: upgrade\n"
                            + (path.equals("/chat") ? "Upgrade: chat\n\n" : "\n"));
                    assertThat(client.hearHead()).startsWith("HTTP/1.1 ");
                }
            }
            assertThat(copies.poll(10, TimeUnit.SECONDS)).startsWith("GET /plain ");
        }
    }

    @Test
    void a_mirrored_request_without_a_response_times_out() throws Exception {
        CountDownLatch givenUp = new CountDownLatch(1);
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    gateway.hearMessage();
                    gateway.send("HTTP/1.1 200 OK\nContent-Length: 2\n\nok");
                });
                RawOrigin silent = new RawOrigin(gateway -> {
                    assertThat(gateway.hearMessage()).endsWith("hello");
                    assertThat(gateway.isOver()).isTrue();
                    givenUp.countDown();
                });
                Gateway gateway = Gateways.of("""
                        listeners: {web: {address: "127.0.0.1:0"}}
                        services:
                          api: {endpoints: ["%s"]}
                          copy: {endpoints: ["%s"], timeouts: {answer: 300ms}}
                        routes: [{service: api, mirror: {service: copy}}]
                        """.formatted(origin.address(), silent.address()));
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("POST / HTTP/1.1\nHost: a\nContent-Length: 5\n\nhello");
            assertThat(client.hearMessage()).endsWith("ok");
            assertThat(givenUp.await(10, TimeUnit.SECONDS)).isTrue();
        }
    }
}
