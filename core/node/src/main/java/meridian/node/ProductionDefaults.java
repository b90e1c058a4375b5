package meridian.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import meridian.base.Spelling;
import meridian.component.Component;
import meridian.component.PortSpec;
import meridian.component.Production;
import meridian.node.pki.Authority;
import meridian.node.pki.KeyFolder;
import meridian.server.Json;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import meridian.server.config.Tree;

/** The section {@code production}, and the defaults that it gives to the other sections. */
final class ProductionDefaults {
    static final String SECTION = "production";

    private static final int PEER_PORT = 2380;
    private static final Kind<String> HOST =
            Kind.of("a host name or an address, without a port", "n1.example.org", text -> {
                if (!Authority.isHost(text)) {
                    throw new IllegalArgumentException("it does not fit into a certificate");
                }
                return text;
            });

    private ProductionDefaults() {}

    static Optional<Production> read(Fields file, List<Component<?>> components) {
        return file.optionalGroup(
                SECTION,
                fields -> readSection(fields, components),
                "Gives the other sections the [defaults for production](../guides/set-up.md#the-configuration): TLS, encryption, backups and applications. `meridian init` and `join` write it. It is a preview.");
    }

    private static Production readSection(Fields fields, List<Component<?>> components) {
        List<String> withPorts = components.stream()
                .filter(each -> !each.ports().isEmpty())
                .map(Component::name)
                .toList();
        Production production = new Production(
                fields.required("host", HOST, "The name or address at which the other nodes reach this one."),
                fields.values(
                        "names",
                        HOST,
                        "Further names and addresses that clients use for it. They are added to its certificate."),
                fields.folder()
                        .resolve(fields.value(
                                "keys",
                                Kinds.FILE,
                                "keys",
                                "The folder with its certificates and keys. The node writes to it."))
                        .toAbsolutePath(),
                fields.optional(
                        "domain", Kinds.DOMAIN, "The domain below which applications and the console get their names."),
                fields.values(
                        "open",
                        Kinds.TEXT,
                        "The sections whose ports other machines may reach, with TLS and a login. The others serve only the cluster's own machines."));
        for (String name : production.open()) {
            fields.check(withPorts.contains(name), "open", Spelling.unknown("section with a port", name, withPorts));
        }
        return production;
    }

    /** Returns the file with the defaults for the keys that it does not have. */
    static Tree addTo(Tree file, Production production, List<Component<?>> components) {
        ObjectNode defaults = Json.object();
        Tree id = file.get("node").get("id");
        defaults.putObject("node").put("zone", id.isValue() ? id.text() : "n1").put("stop-timeout", "40s");
        ObjectNode peer = defaults.putObject("peer");
        production.listenEverywhere(peer, PortSpec.of(PEER_PORT, false));
        peer.withObjectProperty("tls")
                .put(
                        "authorities",
                        production.keys().resolve(Production.NODES_AUTHORITY).toString());
        defaults.putObject("store").put("compaction-retention", "24h");
        ObjectNode encryption = defaults.putObject("encryption")
                .put("keyring", production.keys().resolve(KeyFolder.KEYRING).toString());
        if (!file.get("encryption").has("key-command")) {
            encryption.put(
                    "key-file", production.keys().resolve(KeyFolder.MASTER_KEY).toString());
        }
        for (Component<?> component : components) {
            ObjectNode section = defaults.putObject(component.name());
            if (production.open().contains(component.name())) {
                production.listenEverywhere(section, component.ports().getFirst());
            } else if (!component.ports().isEmpty()) {
                // Commands and applications then use the same settings, whether or not the port is open.
                production.addTls(section, component.ports().getFirst());
            }
            component.configureProduction(section, production);
        }
        return file.withDefaults(defaults);
    }
}
