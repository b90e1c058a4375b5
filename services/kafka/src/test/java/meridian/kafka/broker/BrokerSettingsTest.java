package meridian.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.base.Address;
import meridian.component.Startup;
import meridian.kafka.KafkaComponentConfig;
import meridian.kafka.membership.BrokerMap;
import meridian.server.PortConfig;
import org.junit.jupiter.api.Test;

class BrokerSettingsTest {
    /** Their clients are superusers, and without certificates their traffic is not encrypted. */
    @Test
    void without_peer_certificates_the_inter_broker_ports_stay_on_loopback() {
        KafkaComponentConfig config = new KafkaComponentConfig(
                Startup.ALWAYS,
                1 << 28,
                new PortConfig(new Address("0.0.0.0", 9092), Optional.empty()),
                true,
                Optional.of("kafka.test"),
                Optional.empty(),
                false,
                0,
                Map.of());
        BrokerMap brokers = BrokerMap.begin("id", "secret").next("n1", "127.0.0.1:9094", "folder", Set.of("n1"), false);

        Map<String, String> settings =
                BrokerSettings.of(config, brokers, "n1", "127.0.0.1", "local", BrokerSettings.Tls.NONE, Path.of("log"));

        assertThat(settings.get("listeners"))
                .isEqualTo(
                        "CLIENTS://0.0.0.0:9092,LOGINS://0.0.0.0:9093,BROKERS://127.0.0.1:9094,CONTROLLERS://127.0.0.1:9095");
        assertThat(settings.get("advertised.listeners")).startsWith("CLIENTS://kafka.test:9092,");
    }
}
