package meridian.edge.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import meridian.base.Address;
import meridian.base.Network;
import meridian.server.EventLoops;
import meridian.server.config.ConfigFile;
import meridian.server.config.Fields;
import meridian.server.config.InvalidConfigException;
import org.junit.jupiter.api.Test;

class SocketConfigTest {
    private static <T> T read(String yaml, Fields.Part<T> part) {
        return ConfigFile.read(yaml, Path.of("/etc/edge"), part);
    }

    @Test
    void omitted_settings_have_defaults() {
        assertThat(read("", LoopsConfig::read).io()).isEqualTo(EventLoops.Io.AUTO);
        assertThat(read("", TcpRelayConfig::read).idleMax()).isEqualTo(Duration.ofHours(1));
        assertThat(read("", UdpRelayConfig::read).datagramMax()).isEqualTo(4_096);
        ListenerConfig listener = read("address: 127.0.0.1:80", ListenerConfig::read);
        assertThat(listener.address()).isEqualTo(new Address("127.0.0.1", 80));
        assertThat(listener.tls()).isEmpty();
        assertThat(listener.connectionsPerClientMax()).isEmpty();
    }

    @Test
    void paths_are_relative_to_the_configuration() {
        ListenerConfig listener = read("""
            address: 127.0.0.1:443
            tls:
              certificates: {certificate: a.crt, key: /keys/a.key}
              clients: {authorities: ca.crt, required: false}
            """, ListenerConfig::read);
        ListenerTlsConfig tls = listener.tls().orElseThrow();
        assertThat(tls.certificates())
                .containsExactly(new KeyFiles(Path.of("/etc/edge/a.crt"), Path.of("/keys/a.key")));
        assertThat(tls.clients()).contains(new ListenerTlsConfig.Clients(Path.of("/etc/edge/ca.crt"), false));
    }

    @Test
    void only_local_proxies_are_trusted_by_default() {
        String listener = "{address: 'a:80', proxy-protocol: {%s}}";
        ProxyConfig own =
                read(listener.formatted(""), ListenerConfig::read).proxies().orElseThrow();
        assertThat(own.includes(InetAddress.getLoopbackAddress())).isTrue();
        assertThat(own.includes(Network.parse("10.0.0.1").first())).isFalse();
        ProxyConfig others = read(listener.formatted("from: 10.0.0.0/8"), ListenerConfig::read)
                .proxies()
                .orElseThrow();
        assertThat(others.includes(Network.parse("10.0.0.1").first())).isTrue();
    }

    @Test
    void a_listener_that_speaks_tls_needs_a_certificate() {
        assertThatThrownBy(() -> read("{address: 'a:443', tls: {oldest: tls-1-3}}", ListenerConfig::read))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("give at least one with its key");
    }
}
