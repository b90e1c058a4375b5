package meridian.edge.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.dns.DnsRecordType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import meridian.edge.balance.EndpointInfo;
import meridian.edge.socket.Loops;
import meridian.edge.socket.LoopsConfig;
import meridian.server.PrivateNetwork;
import meridian.server.config.Description;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DnsResolverTest {
    private static final byte[] FIRST = {10, 0, 0, 1};
    private static final byte[] SECOND = {10, 0, 0, 2};
    private static final byte[] SIXTH = {0x20, 1, 0xd, (byte) 0xb8, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 6};

    private final NameServer server = new NameServer();
    private final Loops loops =
            Loops.start(Description.defaults(LoopsConfig::read), Optional.empty(), PrivateNetwork.NONE);
    private final DnsResolver endpointResolver = new DnsResolver(
            new DnsConfig(
                    List.of(server.address()), Duration.ofSeconds(5), Duration.ofMillis(20), Duration.ofSeconds(60)),
            loops.resolver());
    private final BlockingQueue<List<EndpointInfo>> received = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        endpointResolver.close();
        loops.close();
        server.close();
    }

    @Test
    void a_host_resolves_to_its_current_addresses() throws InterruptedException {
        server.know("api.test.", DnsRecordType.A, SECOND, FIRST);
        try (EndpointResolver.Watch _ = endpointResolver.watch("api.test:80", received::add)) {
            assertThat(next()).containsExactly(EndpointInfo.parse("10.0.0.1:80"), EndpointInfo.parse("10.0.0.2:80"));
            server.know("api.test.", DnsRecordType.A, FIRST, SECOND);
            server.know("api.test.", DnsRecordType.A, SECOND);
            assertThat(next()).containsExactly(EndpointInfo.parse("10.0.0.2:80"));
        }
    }

    @Test
    void a_failing_lookup_changes_nothing() throws InterruptedException {
        server.know("api.test.", DnsRecordType.A, FIRST);
        try (EndpointResolver.Watch _ = endpointResolver.watch("api.test:80", received::add)) {
            assertThat(next()).hasSize(1);
            server.forget();
            int requested = server.requested();
            awaitMoreThan(requested + 4);
            assertThat(received).isEmpty();
            server.know("api.test.", DnsRecordType.AAAA, SIXTH);
            assertThat(next()).containsExactly(EndpointInfo.parse("[2001:db8:0:0:0:0:0:6]:80"));
        }
    }

    @Test
    void srv_records_provide_ports_and_weights() throws InterruptedException {
        server.know(
                "_http._tcp.test.",
                DnsRecordType.SRV,
                NameServer.server(1, 5, 8080, "one.test."),
                NameServer.server(1, 0, 8081, "two.test."),
                NameServer.server(2, 9, 8082, "spare.test."));
        server.know("one.test.", DnsRecordType.A, FIRST);
        server.know("two.test.", DnsRecordType.A, SECOND);
        try (EndpointResolver.Watch _ = endpointResolver.watch("_http._tcp.test", received::add)) {
            assertThat(next())
                    .containsExactly(
                            EndpointInfo.parse("10.0.0.1:8080 weight 5"), EndpointInfo.parse("10.0.0.2:8081 weight 1"));
        }
    }

    @Test
    void names_are_refreshed_according_to_their_ttl() {
        DnsConfig config =
                new DnsConfig(List.of(), Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofMinutes(1));
        assertThat(config.refresh(0)).isEqualTo(Duration.ofSeconds(5));
        assertThat(config.refresh(30)).isEqualTo(Duration.ofSeconds(30));
        assertThat(config.refresh(86_400)).isEqualTo(Duration.ofMinutes(1));
    }

    private List<EndpointInfo> next() throws InterruptedException {
        List<EndpointInfo> places = received.poll(30, TimeUnit.SECONDS);
        assertThat(places).as("places within 30 s").isNotNull();
        return places;
    }

    private void awaitMoreThan(int questions) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (server.requested() <= questions) {
            assertThat(System.nanoTime()).as("questions to the name server").isLessThan(deadline);
            Thread.onSpinWait();
        }
    }
}
