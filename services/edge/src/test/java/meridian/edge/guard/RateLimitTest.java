package meridian.edge.guard;

import static meridian.edge.guard.Visitor.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import meridian.base.Network;
import meridian.edge.request.Reply;
import org.junit.jupiter.api.Test;

class RateLimitTest {
    private final GuardFixture world = new GuardFixture();

    @Test
    void a_limited_client_receives_retry_after() throws Exception {
        Guard guard = world.guard("rate: {limit: 10/m, burst: 1}");
        assertThat(GuardFixture.status(guard, CLIENT.get())).isZero();
        Reply reply = GuardFixture.respond(guard, CLIENT.get()).orElseThrow();
        assertThat(reply.status().code()).isEqualTo(429);
        assertThat(reply.body().toUtf8()).isEqualTo("Too many requests: try again in 6 seconds.\n");
        assertThat(reply.headers().get("retry-after")).isEqualTo("6");
        assertThat(reply.headers().get("ratelimit-policy")).isEqualTo("\"client\";q=10;w=60");
        assertThat(reply.headers().get("ratelimit")).isEqualTo("\"client\";r=0;t=6");
        assertThat(GuardFixture.status(
                        guard, CLIENT.at(Duration.ofSeconds(6).toNanos()).get()))
                .isZero();
    }

    @Test
    void ipv6_clients_are_limited_by_prefix() throws Exception {
        Guard guard = world.guard("rate: {limit: 1/h}");
        assertThat(GuardFixture.status(guard, CLIENT.from("2001:db8::1").get())).isZero();
        assertThat(GuardFixture.status(guard, CLIENT.from("2001:db8::2:1").get()))
                .isEqualTo(429);
        assertThat(GuardFixture.status(guard, CLIENT.from("2001:db8:0:1::1").get()))
                .isZero();
    }

    @Test
    void clients_count_by_a_header_and_without_it_by_address() throws Exception {
        Guard guard = world.guard("rate: {limit: 1/h, by: header, header: x-key}");
        assertThat(GuardFixture.status(guard, CLIENT.get("x-key", "a"))).isZero();
        assertThat(GuardFixture.status(guard, CLIENT.get("x-key", "b"))).isZero();
        assertThat(GuardFixture.status(guard, CLIENT.from("10.0.0.1").get("x-key", "a")))
                .isEqualTo(429);
        assertThat(GuardFixture.status(guard, CLIENT.get())).isZero();
        assertThat(GuardFixture.status(guard, CLIENT.get())).isEqualTo(429);
    }

    @Test
    void a_route_has_a_shared_limit_besides_the_per_client_one() throws Exception {
        Guard guard = world.guard("rate: [{limit: 1/h}, {limit: 2/h, by: route}]");
        assertThat(GuardFixture.status(guard, CLIENT.from("10.0.0.1").get())).isZero();
        assertThat(GuardFixture.status(guard, CLIENT.from("10.0.0.1").get())).isEqualTo(429);
        assertThat(GuardFixture.status(guard, CLIENT.from("10.0.0.2").get())).isZero();
        assertThat(GuardFixture.status(guard, CLIENT.from("10.0.0.3").get())).isEqualTo(429);
    }

    @Test
    void an_invalid_rate_is_refused() {
        assertThatThrownBy(() -> world.guard("rate: {limit: 10/d}")).hasMessageContaining("rate such as 100/s");
        assertThatThrownBy(() -> world.guard("rate: {limit: 0/s}")).hasMessageContaining("rate such as 100/s");
        assertThatThrownBy(() -> world.guard("rate: {by: header}")).hasMessageContaining("belong together");
    }

    /** The vectors of SipHash's authors. */
    @Test
    void header_hashes_match_the_sip_hash_vectors() {
        Clients clients = new Clients(0x0706050403020100L, 0x0f0e0d0c0b0a0908L);
        assertThat(clients.number("")).isEqualTo(0x726fdb47dd0e0e31L);
        assertThat(clients.number("\0\1\2\3\4\5\6\7\10\11\12\13\14\15\16")).isEqualTo(0xa129ca6149be45e5L);
        assertThat(clients.number("\0\1\2\3\4\5\6\7")).isEqualTo(0x93f5f5799a932462L);
    }

    @Test
    void different_addresses_have_different_keys() {
        assertThat(Clients.number(Network.parse("0.0.0.1").first()))
                .isNotEqualTo(Clients.number(Network.parse("0:0:0:1::").first()));
    }
}
