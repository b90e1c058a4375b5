package meridian.edge;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.component.ServiceRoutes;
import meridian.edge.acme.AcmeConfig;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.PortConfig;
import meridian.server.config.ConfigFile;
import meridian.server.config.Fields;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.Kinds;
import meridian.server.config.Tree;

/**
 * How the gateways publish the services of applications. It must be the same on all nodes.
 *
 * @param listen for HTTP
 * @param domain below which an application without a host of its own, and the console, get their names
 */
public record ApplicationHosts(Address listen, Optional<String> domain, Optional<Https> https) {
    static final String HTTPS_LISTENER = "services-https";

    private static final String HTTP_LISTENER = "services-http";
    private static final String CONSOLE = "console";
    private static final int HTTPS_PORT = 443;

    /** Each has a thread, and files that are polled. */
    private static final int CERTIFICATES_MAX = 200;

    /** @param authority has no domains */
    public record Https(Address listen, AcmeConfig authority) {
        static Https read(Fields fields) {
            return new Https(
                    fields.value("listen", Kinds.ADDRESS, "0.0.0.0:" + HTTPS_PORT, "Where the gateway serves HTTPS."),
                    AcmeConfig.readAuthority(fields));
        }

        /** Returns the port as a URL has it. */
        String portSuffix() {
            return listen.port() == HTTPS_PORT ? "" : ":" + listen.port();
        }
    }

    static ApplicationHosts read(Fields section) {
        return new ApplicationHosts(
                section.value(
                        "default-listener",
                        Kinds.ADDRESS,
                        "127.0.0.1:8080",
                        "Where the gateway serves the routes of applications' services, unless `edge.key` has listeners. It must be the same on all nodes."),
                section.optional(
                        "domain",
                        Kinds.DOMAIN,
                        "With it, a route without a host is for APPLICATION.DOMAIN. With `edge.https` the console is at console.DOMAIN."),
                section.groupOrSwitch(
                        "https",
                        Https::read,
                        "Orders a certificate by ACME for the host of each service's route, and redirects HTTP to HTTPS. This accepts the certificate authority's terms of service. It has no effect if `edge.key` has listeners."));
    }

    /** Gives a route without a host that of its application. */
    ServiceRoutes.Route qualify(String application, ServiceRoutes.Route route) {
        if (domain.isEmpty() || route.port() != null || !route.host().isEmpty()) {
            return route;
        }
        return new ServiceRoutes.Route(application + "." + domain.get(), route.path(), route.service(), null);
    }

    /** The console is never published without HTTPS. */
    Optional<String> consoleHost() {
        return domain.map(each -> CONSOLE + "." + each).filter(this::canCertify);
    }

    private boolean canCertify(String host) {
        return https.isPresent() && https.get().authority.canCertify(host);
    }

    /**
     * Returns the certificates to order; nothing if there are none.
     *
     * @param routes the stored {@link RoutesOfServices}
     */
    Optional<AcmeConfig> certificates(Tree routes) {
        List<String> hosts = Stream.concat(
                        consoleHost().stream(),
                        routes.get("routes").elements().stream()
                                .map(route -> route.get("match").get("host").text()))
                .filter(this::canCertify)
                .distinct()
                .toList();
        if (hosts.size() > CERTIFICATES_MAX) {
            throw InvalidConfigException.at(
                    0, "", "the routes have more than " + CERTIFICATES_MAX + " hosts that need a certificate");
        }
        return hosts.isEmpty() ? Optional.empty() : https.map(each -> each.authority.forEach(hosts));
    }

    /**
     * Returns the listeners, the redirect and the console's route for these hosts. They precede all other routes.
     *
     * @param admin the node's port with the console
     */
    GatewayFragment fragment(List<String> hosts, PortConfig admin) {
        Https secure = https.orElseThrow();
        ObjectNode fragment = Json.object();
        ObjectNode listeners = fragment.putObject("listeners");
        listeners.putObject(HTTP_LISTENER).put("address", listen.toString());
        listeners
                .putObject(HTTPS_LISTENER)
                .put("address", secure.listen.toString())
                .putObject("tls")
                .put("acme", true);

        ArrayNode routes = fragment.putArray("routes");
        ObjectNode redirect = routes.addObject().put("name", "to-https");
        ObjectNode match = redirect.putObject("match").put("scheme", "http");
        match.set("host", Json.tree(hosts));
        match.putArray("listener").add(HTTP_LISTENER).add(RoutesOfServices.LISTENER);
        redirect.putObject("redirect").put("to", "https://{host}" + secure.portSuffix() + "{path}");

        consoleHost().ifPresent(host -> addConsole(fragment, host, secure, admin));
        return ConfigFile.read(Tree.of(fragment), GatewayFragment::read);
    }

    /** The admin port's other pages, such as its metrics, need no login, and stay private. */
    private static void addConsole(ObjectNode fragment, String host, Https secure, PortConfig admin) {
        ArrayNode routes = fragment.withArrayProperty("routes");
        if (admin.tls().isEmpty()) {
            String service = "meridian-console";
            fragment.putObject("services")
                    .putObject(service)
                    .put("endpoints", admin.listen().connectable().toString());
            ObjectNode route = routes.addObject().put("name", service).put("service", service);
            route.putObject("match")
                    .put("host", host)
                    .put("scheme", "https")
                    .set("path", Json.tree(List.of("/", "/console/*", "/api/*")));
            route.putObject("request-headers")
                    .putObject("set")
                    .put("host", "localhost")
                    .put(AdminRequest.VIA_GATEWAY, AdminRequest.viaGateway("{client}", host + secure.portSuffix()));
        }
        // An application's route for a wildcard must not serve pages under the console's name.
        ObjectNode rest = routes.addObject().put("name", "not-in-console");
        rest.putObject("match").put("host", host);
        rest.putObject("answer").put("status", AdminResponse.NOT_FOUND);
    }
}
