package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import meridian.base.Limit;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
    private final ConnectionLimit limit = new ConnectionLimit(new Limit("connections", 4));

    private static EmbeddedChannel from(String address) {
        return new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(address, 1);
            }
        };
    }

    private EmbeddedChannel admitted(String address) {
        EmbeddedChannel channel = from(address);
        assertThat(limit.admit(channel)).isNotNull();
        return channel;
    }

    @Test
    void the_oldest_silent_connection_of_the_client_with_most_is_evicted() {
        EmbeddedChannel other = admitted("10.0.0.1");
        EmbeddedChannel first = admitted("10.0.0.2");
        EmbeddedChannel second = admitted("10.0.0.2");
        EmbeddedChannel third = admitted("10.0.0.2");
        admitted("10.0.0.3");
        assertThat(first.isOpen()).isFalse();
        assertThat(second.isOpen()).isTrue();
        admitted("10.0.0.4");
        assertThat(second.isOpen()).isFalse();
        assertThat(third.isOpen()).isTrue();
        assertThat(other.isOpen()).isTrue();
        assertThat(limit.count()).isEqualTo(4);
    }

    @Test
    void a_connection_that_sent_a_request_is_not_evicted() {
        for (int i = 0; i < 4; i++) {
            ConnectionLimit.Connection connection = limit.admit(from("10.0.0." + i));
            assertThat(connection).isNotNull();
            connection.requested();
            connection.requested();
        }
        assertThat(limit.admit(from("10.0.0.9"))).isNull();
        assertThat(limit.refused()).isEqualTo(1);
    }

    @Test
    void a_client_has_no_more_than_its_share_also_behind_a_proxy() {
        limit.change(new Limit("connections", 4), 1);
        admitted("10.0.0.1");
        assertThat(limit.admit(from("10.0.0.1"))).isNull();
        ConnectionLimit.Connection first = limit.admitProxy(from("10.0.0.9"));
        ConnectionLimit.Connection second = limit.admitProxy(from("10.0.0.9"));
        assertThat(first).isNotNull();
        assertThat(second).isNotNull();
        assertThat(first.isOf(InetAddress.ofLiteral("10.0.0.2"))).isTrue();
        assertThat(second.isOf(InetAddress.ofLiteral("10.0.0.2"))).isFalse();
        assertThat(limit.count()).isEqualTo(3);
    }

    @Test
    void a_closed_connection_frees_its_slot() {
        for (int i = 0; i < 100; i++) {
            admitted("10.0.0.1").close();
        }
        assertThat(limit.count()).isZero();
    }
}
