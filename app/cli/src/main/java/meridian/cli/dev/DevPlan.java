package meridian.cli.dev;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import meridian.base.Address;
import meridian.cli.local.Installation;
import meridian.cli.local.NodeFile;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.PortSpec;
import meridian.server.Json;

/**
 * What a development node serves, and where.
 *
 * @param served the selected protocols
 * @param client the client port, which commands need even if its protocol is not selected
 * @param application the name in the file of {@code --app}
 * @param options the values of the protocols' own options
 */
record DevPlan(
        Path folder,
        List<Served> served,
        Address client,
        Address peer,
        Address admin,
        String advertisedHost,
        Optional<String> application,
        Function<ClientProtocol.DevOption, List<String>> options) {
    static final String NODE = "dev";

    /** A single voter wins its election without waiting for others. */
    private static final String ELECTION_TIMEOUT_MIN = "100ms";

    private static final String ELECTION_TIMEOUT_MAX = "150ms";

    record Served(Component<?> component, ClientProtocol protocol, Address listen, Map<PortSpec, Address> auxiliary) {}

    Path file() {
        return folder.resolve(NODE + ".yaml");
    }

    Address advertised(Address listen) {
        return new Address(advertisedHost, listen.port());
    }

    String adminUrl() {
        return "http://" + advertised(admin);
    }

    ObjectNode configuration(List<Component<?>> components) {
        ObjectNode file = Json.object();
        file.putObject("node")
                .put("id", NODE)
                .put("data", NODE)
                .put("disk-reserve", "64MiB")
                .put("allow-insecure", admin.isWildcard());
        file.putObject("cluster")
                .putArray("members")
                .addObject()
                .put("id", NODE)
                .put("peer", peer.toString())
                .put("client", "http://" + advertised(client))
                .put("metrics", "http://" + admin.connectable());
        file.putObject("peer")
                .put("listen", peer.toString())
                .put("secret-file", NodeFile.secret(folder).toString());
        file.putObject("client").put("listen", client.toString());
        file.putObject("metrics").put("listen", admin.toString());
        file.putObject("raft")
                .put("election-timeout-min", ELECTION_TIMEOUT_MIN)
                .put("election-timeout-max", ELECTION_TIMEOUT_MAX);
        components.stream()
                .filter(each -> each.protocol().isPresent() && !each.ports().isEmpty())
                .forEach(each -> file.putObject(each.name()).put("startup", "never"));
        for (Served each : served) {
            ObjectNode section = file.withObjectProperty(each.component.name());
            each.component
                    .ports()
                    .forEach(port -> section.put("startup", each.protocol.isLazyInDev() ? "first-use" : "always")
                            .put(
                                    port.key(),
                                    each.auxiliary
                                            .getOrDefault(port, each.listen)
                                            .toString()));
            each.protocol.configureDev(section, advertisedHost, options);
        }
        return file;
    }

    /** Returns the settings of all protocols for their clients. */
    Map<String, String> collect(BiFunction<ClientProtocol, ClientProtocol.Target, Map<String, String>> settings) {
        Map<String, String> all = new LinkedHashMap<>();
        served.forEach(each -> all.putAll(settings.apply(
                each.protocol,
                new ClientProtocol.Target(
                        List.of(advertised(each.listen)), Optional.empty(), Optional.empty(), application))));
        return all;
    }

    Map<String, String> variables() {
        Map<String, String> variables = collect(ClientProtocol::environment);
        served.forEach(each -> each.auxiliary.forEach((port, listen) -> variables.put(
                "MERIDIAN_" + port.nameOr("").toUpperCase(Locale.ROOT) + "_ADDRESS",
                advertised(listen).toString())));
        variables.put("MERIDIAN_ADMIN_URL", adminUrl());
        variables.put(Installation.ENDPOINTS, client.connectable().toString());
        variables.put(Installation.DATA, folder.toString());
        return variables;
    }

    /** A row for each address. */
    List<List<String>> table() {
        List<List<String>> rows = new ArrayList<>();
        served.forEach(
                each -> rows.add(List.of(each.protocol.name(), each.protocol.url(advertised(each.listen), false))));
        served.forEach(each -> each.auxiliary.forEach((port, listen) ->
                rows.add(List.of(port.nameOr(""), advertised(listen).toString()))));
        rows.add(List.of("console", adminUrl()));
        rows.add(List.of("data", folder.toString()));
        return rows;
    }
}
