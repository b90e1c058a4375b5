package meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import meridian.server.config.ConfigFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
class ServiceMetricsTest {
    private static final String CONFIG = """
            listeners: {web: {address: "127.0.0.1:0"}}
            services: {api: {endpoints: ["127.0.0.1:1"]}}
            routes: [{service: api}]
            """;

    /** As when its configuration key is deleted and created again. */
    @Test
    void a_gateway_can_replace_another() {
        GatewayContext context = GatewayContext.alone();
        for (int round = 0; round < 2; round++) {
            Gateway gateway = Gateway.start(ConfigFile.read(CONFIG, Path.of(""), GatewayConfig::read), context);
            assertThat(context.metrics().scrape())
                    .containsOnlyOnce("meridian_edge_service_endpoints{service=\"api\"} 1.0");
            gateway.close();
            assertThat(context.metrics().scrape()).doesNotContain("meridian_edge_service_endpoints{");
        }
    }
}
