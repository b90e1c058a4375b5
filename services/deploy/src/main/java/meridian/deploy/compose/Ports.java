package meridian.deploy.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts the ports of the services. Compose does not say which of them serve HTTP, so each choice is noted. */
final class Ports {
    private static final int HOST_LABEL_MAX = 63;

    private static final Pattern MAPPING = Pattern.compile(
            "(?:(?<host>[\\d.]+|\\[.*]):(?=\\d*:))?(?:(?<outer>\\d{0,5}):)?(?<inner>\\d{1,5})(?:/(?<protocol>tcp|udp))?");

    /** SSH, mail, DNS, LDAP, TLS, and the usual databases and brokers. */
    private static final Set<Integer> NOT_HTTP = Set.of(
            21, 22, 25, 53, 110, 143, 389, 443, 465, 587, 636, 993, 995, 1025, 1433, 1883, 2222, 3306, 4222, 5432, 5672,
            6379, 8443, 9092, 11_211, 25_565, 27_017);

    private final URI url;
    private final List<String> notes;

    /** The public hosts, by the names for which they were wanted. The first name gets that of the URL. */
    private final Map<String, String> hosts = new LinkedHashMap<>();

    private final Set<String> routes = new LinkedHashSet<>();

    Ports(URI url, List<String> notes) {
        this.url = url;
        this.notes = notes;
    }

    String urlOf(String name) {
        return url.getScheme() + "://" + hostOf(name) + (url.getPort() < 0 ? "" : ":" + url.getPort());
    }

    private String hostOf(String name) {
        String label = Container.nameFor(name, HOST_LABEL_MAX);
        String host = hosts.isEmpty() ? url.getHost() : label + "." + url.getHost();
        return hosts.computeIfAbsent(label, _ -> host);
    }

    /**
     * Adds the keys for a service's ports, and returns whether it has any.
     *
     * @param addresses Coolify's variables that ask for a public address, with their paths
     * @param named the ports at which the other services reach it
     */
    boolean addTo(ObjectNode keys, Container container, Map<String, String> addresses, List<Integer> named) {
        Set<Integer> ports = new LinkedHashSet<>();
        addresses.forEach((variable, path) -> {
            Matcher address = Variables.ADDRESS.matcher(variable);
            if (address.matches()) {
                int port = address.group(3) == null ? 0 : Integer.parseInt(address.group(3));
                if (port > 0 && !ports.isEmpty() && !ports.contains(port)) {
                    notes.add(ComposeImport.LEFT_OUT + variable + " of " + container.key
                            + ", because routes lead to one port.");
                } else {
                    addRoute(keys, container, address.group(2), path);
                    if (port > 0) {
                        ports.add(port);
                    }
                }
            }
        });
        // The image then decides the port of its route.
        boolean lacksMainPort = keys.has("route") && ports.isEmpty();
        List<Integer> others = new ArrayList<>();
        for (JsonNode entry : container.keys.path("ports")) {
            addMapping(keys, container, entry, ports, others);
        }
        for (String each : Container.list(container.keys.path("expose"))) {
            if (each.matches("\\d{1,5}(/tcp)?")) {
                others.add(Integer.valueOf(each.replace("/tcp", "")));
            }
        }
        others.addAll(named);
        others.stream().filter(port -> port > 0).forEach(ports::add);
        for (int port : ports) {
            if (keys.has("port") || lacksMainPort) {
                keys.withArrayProperty("expose").add(port);
            } else {
                keys.put("port", port);
            }
        }
        return !ports.isEmpty() || keys.has("route") || keys.has("publish");
    }

    private void addMapping(
            ObjectNode keys, Container container, JsonNode entry, Set<Integer> routed, List<Integer> others) {
        String text = entry.isObject()
                ? entry.path("host_ip").asText("0.0.0.0") + ":"
                        + entry.path("published").asText("") + ":"
                        + entry.path("target").asText() + "/"
                        + entry.path("protocol").asText("tcp")
                : entry.asText();
        Matcher parts = MAPPING.matcher(text);
        if (!parts.matches()) {
            notes.add(ComposeImport.LEFT_OUT + "the ports " + text + " of " + container.key + ".");
            return;
        }
        int inner = Integer.parseInt(parts.group("inner"));
        String outer = parts.group("outer");
        boolean isUdp = "udp".equals(parts.group("protocol"));
        boolean isForAll = parts.group("host") == null || parts.group("host").equals("0.0.0.0");
        if (!isUdp) {
            others.add(inner);
        }
        if (!isUdp && !NOT_HTTP.contains(inner) && !keys.has("route")) {
            addRoute(keys, container, container.key, "");
            routed.add(inner);
            notes.add("Port " + inner + " of " + container.key
                    + " is taken for HTTP. If it is not, or must not be public, remove its route.");
        } else if (isForAll && outer != null && !outer.isEmpty()) {
            keys.withArrayProperty("publish").add(outer + ":" + inner + (isUdp ? "/udp" : ""));
            notes.add("Port " + inner + " of " + container.key + " is public, at port " + outer + " of the gateways.");
        } else {
            notes.add(ComposeImport.LEFT_OUT + "the port " + text + " of " + container.key
                    + ". Only its application reaches that.");
        }
    }

    private void addRoute(ObjectNode keys, Container container, String name, String path) {
        String route = hostOf(name) + path;
        if (routes.add(route)) {
            keys.withArrayProperty("route").add(route);
            notes.add(container.key + " is at " + urlOf(name) + path + ".");
        }
    }
}
