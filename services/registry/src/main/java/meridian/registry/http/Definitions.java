package meridian.registry.http;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.registry.catalog.CatalogNode;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.CheckDefinition;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.IpAddresses;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.Probe;
import meridian.registry.catalog.Ref;
import meridian.registry.catalog.RegistryException;

/** Reads the definitions of nodes, services and checks in requests. */
final class Definitions {
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(1);
    private static final int TAG_CHARACTERS_MAX = 8192;
    private static final int HEADERS_MAX = 32;

    private Definitions() {}

    static CatalogNode node(String datacenter, Body body, String metaField) {
        return new CatalogNode(
                new NodeRef(datacenter, body.requiredName("Node")),
                body.name("ID", ""),
                address(body),
                body.textsByName("TaggedAddresses"),
                body.textsByName(metaField),
                false);
    }

    private static String address(Body body) {
        String address = body.name("Address", "").strip();
        Body.expect(
                IpAddresses.parse(address)
                        .filter(InetAddress::isAnyLocalAddress)
                        .isEmpty(),
                "Address",
                "a single address");
        return address;
    }

    static Instance instance(NodeRef node, Body body, String nameField) {
        if (!body.text("Kind").isEmpty()
                || !body.object("Proxy").isBlank()
                || !body.object("Connect").isBlank()
                || body.object("Connect").has("SidecarService")) {
            throw RegistryException.unsupported("Connect");
        }
        String name = body.requiredName(nameField);
        Body.expect(
                String.join("", body.texts("Tags")).length() <= TAG_CHARACTERS_MAX,
                "Tags",
                "at most " + TAG_CHARACTERS_MAX + " characters in all");
        Body weights = body.object("Weights");
        Body.expect(weights.isBlank() || weights.small("Passing") > 0, "Weights.Passing", "greater than 0");
        return new Instance(
                new Ref(node, body.name("ID", name)),
                name,
                address(body),
                body.small("Port"),
                body.texts("Tags"),
                body.textsByName("Meta"),
                body.objectsByName(
                        "TaggedAddresses", each -> new Address(each.requiredName("Address"), each.small("Port"))),
                weights.isBlank()
                        ? Instance.Weights.DEFAULT
                        : new Instance.Weights(weights.small("Passing"), weights.small("Warning")),
                body.flag("EnableTagOverride"),
                false);
    }

    /** The fields {@code Check} and {@code Checks} together. */
    static List<Body> checks(Body body) {
        return Stream.concat(Stream.of(body.object("Check")), body.objects("Checks").stream())
                .filter(check -> !check.isBlank())
                .toList();
    }

    static Check agentCheck(Ref ref, String name, String serviceId, Body body) {
        CheckDefinition definition = definition(ref.node(), body);
        if (definition.isManual()) {
            throw RegistryException.invalid(
                    "Invalid check: it needs one of HTTP, TCP, UDP, GRPC, Args, TTL, AliasService and AliasNode.");
        }
        return new Check(ref, name, serviceId, body.text("Notes"), definition, status(body), "");
    }

    static Check catalogCheck(NodeRef node, Body body) {
        CheckDefinition definition = definition(node, body.object("Definition"));
        Body.expect(!(definition.probe() instanceof Probe.Script), "a script check", "registered at an agent");
        return new Check(
                new Ref(node, body.requiredName(body.text("CheckID").isEmpty() ? "Name" : "CheckID")),
                body.name("Name", ""),
                body.name("ServiceID", ""),
                body.text("Notes"),
                definition,
                status(body),
                body.raw("Output"));
    }

    private static Health status(Body body) {
        return Health.parse(body.name("Status", Health.CRITICAL.label()));
    }

    private static CheckDefinition definition(NodeRef node, Body body) {
        List<Probe> probes = probes(node, body);
        Body.expect(probes.size() <= 1, "a check", "of one type");
        if (probes.isEmpty()) {
            return CheckDefinition.manual("");
        }
        Probe probe = probes.getFirst();
        Duration interval = probe instanceof Probe.Alias
                ? INTERVAL_MIN
                : body.duration(probe instanceof Probe.Ttl ? "TTL" : "Interval");
        Body.expect(interval.isPositive(), "Interval", "greater than 0");
        Duration timeout = body.duration("Timeout").isZero() ? TIMEOUT_DEFAULT : body.duration("Timeout");
        int critical = body.small("FailuresBeforeCritical");
        int warning = body.small("FailuresBeforeWarning");
        return new CheckDefinition(
                probe,
                Math.max(interval.toMillis(), INTERVAL_MIN.toMillis()),
                Math.clamp(timeout.toMillis(), 1, TIMEOUT_MAX.toMillis()),
                body.duration("DeregisterCriticalServiceAfter").toMillis(),
                probe instanceof Probe.Ttl
                        ? CheckDefinition.Thresholds.NONE
                        : new CheckDefinition.Thresholds(
                                body.small("SuccessBeforePassing"), warning == 0 ? critical : warning, critical));
    }

    private static List<Probe> probes(NodeRef node, Body body) {
        if (Stream.of("DockerContainerID", "H2PING", "OSService")
                        .anyMatch(field -> !body.text(field).isEmpty())
                || body.flag("TCPUseTLS")) {
            throw RegistryException.unsupported("Docker, H2PING, OSService and TCPUseTLS checks");
        }
        List<Probe> probes = new ArrayList<>();
        try {
            given(body, "HTTP").ifPresent(url -> probes.add(http(URI.create(url), body)));
            given(body, "TCP").ifPresent(target -> probes.add(new Probe.Tcp(target(target))));
            given(body, "UDP").ifPresent(target -> probes.add(new Probe.Udp(target(target))));
            given(body, "GRPC")
                    .map(target -> target.split("/", 2))
                    .ifPresent(parts -> probes.add(new Probe.Grpc(
                            target(parts[0]), tls(body.flag("GRPCUseTLS"), body), parts.length > 1 ? parts[1] : "")));
        } catch (IllegalArgumentException e) {
            throw RegistryException.invalid("Invalid check: " + e.getMessage());
        }
        Stream.of("Args", "ScriptArgs")
                .map(body::texts)
                .filter(words -> !words.isEmpty())
                .forEach(words -> probes.add(new Probe.Script(words)));
        if (body.duration("TTL").isPositive()) {
            probes.add(new Probe.Ttl());
        }
        if (given(body, "AliasService").or(() -> given(body, "AliasNode")).isPresent()) {
            probes.add(new Probe.Alias(new Ref(
                    new NodeRef(node.datacenter(), body.name("AliasNode", node.name())),
                    body.name("AliasService", ""))));
        }
        return probes;
    }

    private static Optional<String> given(Body body, String field) {
        return Optional.of(body.text(field)).filter(text -> !text.isEmpty());
    }

    private static Address target(String text) {
        return Address.parse(text.startsWith(":") ? "localhost" + text : text);
    }

    private static Probe http(URI url, Body body) {
        boolean secure = "https".equals(url.getScheme());
        Body.expect(
                (secure || "http".equals(url.getScheme()))
                        && url.getRawAuthority() != null
                        && !url.getRawAuthority().contains("@"),
                "HTTP",
                "an http or https URL without a password; use Header for credentials");
        Map<String, List<String>> headers = body.listsByName("Header");
        Body.expect(
                headers.values().stream().mapToInt(List::size).sum() <= HEADERS_MAX,
                "Header",
                "at most " + HEADERS_MAX + " values");
        // Netty validates names and values.
        headers.forEach(new DefaultHttpHeaders()::set);
        return new Probe.Http(
                Address.parse(url.getRawAuthority(), secure ? 443 : 80),
                tls(secure, body),
                url.toASCIIString(),
                HttpMethod.valueOf(body.name("Method", "GET")).name(),
                headers,
                body.text("Body"),
                !body.flag("DisableRedirects"));
    }

    private static Probe.Tls tls(boolean enabled, Body body) {
        return new Probe.Tls(enabled, body.flag("TLSSkipVerify"), body.name("TLSServerName", ""));
    }
}
