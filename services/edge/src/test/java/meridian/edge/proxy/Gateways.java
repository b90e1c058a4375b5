package meridian.edge.proxy;

import java.nio.file.Path;
import java.util.List;
import meridian.edge.Gateway;
import meridian.edge.GatewayConfig;
import meridian.edge.GatewayContext;
import meridian.server.config.ConfigFile;

/** Real gateways on free ports. */
final class Gateways {
    private Gateways() {}

    /** All requests go to these endpoints. */
    static Gateway to(String... endpoints) {
        return of("""
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {api: {endpoints: %s}}
                routes: [{service: api}]
                """.formatted(List.of(endpoints).stream()
                .map(endpoint -> '"' + endpoint + '"')
                .toList()));
    }

    /** It adds no headers, so the origin gets exactly what the client sent. */
    static Gateway silent(String endpoint) {
        return of("""
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {api: {endpoints: ["%s"]}}
                routes: [{service: api}]
                provenance: {headers: none, request-id: false}
                """.formatted(endpoint));
    }

    static Gateway of(String yaml) {
        return Gateway.start(config(yaml), GatewayContext.alone());
    }

    static GatewayConfig config(String yaml) {
        return ConfigFile.read(yaml, Path.of(""), GatewayConfig::read);
    }
}
