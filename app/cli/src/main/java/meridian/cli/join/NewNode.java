package meridian.cli.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.etcd.jetcd.api.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import meridian.base.Address;
import meridian.command.Failure;
import meridian.component.Component;
import meridian.component.PortSpec;
import meridian.node.NodeConfig;
import meridian.server.PortConfig;

/** Derives a new node's configuration from that of an existing one, which has peer TLS. */
record NewNode(NodeConfig template, String id, String host, String region, String zone) {
    private static final YAMLMapper YAML = new YAMLMapper();

    Address peer() {
        return new Address(host, template.peer().port().listen().port());
    }

    String certificateFile() {
        return id + ".crt";
    }

    /** @param authorities the names of the CA files that the node gets */
    String configuration(List<Member> members, Set<String> authorities) throws IOException {
        refuseAliases();
        ObjectNode file = (ObjectNode) YAML.readTree(template.text());
        file.withObjectProperty("node").put("id", id).put("region", region).put("zone", zone);
        serveAllProtocols(file);
        replaceCertificates(file, authorities);
        for (JsonNode section : file) {
            if (section instanceof ObjectNode settings) {
                replaceHosts(settings);
            }
        }
        ObjectNode cluster = file.withObjectProperty("cluster");
        ArrayNode others = cluster.putArray("members");
        members.stream()
                .filter(member -> !member.getName().isEmpty())
                .forEach(member -> others.add(member(
                        member.getName(),
                        Address.parse(member.getPeerURLs(0).replaceFirst("^\\w+://", "")),
                        member.getClientURLs(0))));
        cluster.set("self", member(id, peer(), url(template.client(), host)));
        return YAML.writeValueAsString(file);
    }

    /** Opens the ports that the template does not mention in the way of its client port, if that has TLS for other machines. */
    private void serveAllProtocols(ObjectNode file) {
        Address client = template.client().listen();
        if (client.isLoopback() || !(file.at("/client/tls") instanceof ObjectNode tls)) {
            return;
        }
        for (Component<?> component : template.componentTypes()) {
            JsonNode given = file.path(component.name());
            if (!component.ports().isEmpty() && !given.has("listen") && !given.has("tls")) {
                PortSpec port = component.ports().getFirst();
                ObjectNode own = tls.deepCopy();
                file.withObjectProperty(component.name())
                        .put("listen", new Address(client.host(), port.usual()).toString())
                        .set("tls", port.clientCertificates() ? own : own.without("authorities"));
            }
        }
    }

    /** Jackson would replace an alias with its name. */
    private void refuseAliases() throws IOException {
        try (YAMLParser parser = YAML.getFactory().createParser(template.text())) {
            while (parser.nextToken() != null) {
                if (parser.isCurrentAlias()) {
                    throw new Failure(
                            "The template has the YAML alias *" + parser.getText() + ": replace it with its value.");
                }
            }
        }
    }

    private void replaceCertificates(ObjectNode file, Set<String> authorities) {
        JsonNode own = file.at("/peer/tls/certificate");
        for (ObjectNode tls : file.findParents("certificate").stream()
                .map(ObjectNode.class::cast)
                .toList()) {
            if (tls.path("certificate").equals(own)) {
                tls.put("certificate", certificateFile()).put("key", id + ".key");
            }
            authorities.stream()
                    .filter(Path.of(tls.path("authorities").asText())::endsWith)
                    .forEach(name -> tls.put("authorities", name));
        }
    }

    private void replaceHosts(ObjectNode section) {
        section.forEachEntry((key, value) -> {
            String text = value.asText("");
            if (text.isEmpty() || text.contains("${env:")) {
                return;
            }
            if (key.equals("advertised-host")) {
                section.put(key, host);
            } else if (key.endsWith("listen")) {
                Address listen = Address.parse(text);
                if (!listen.isWildcard() && !isLocalOnly(listen)) {
                    section.put(key, new Address(host, listen.port()).toString());
                }
            }
        });
    }

    /** A loopback address stays as it is, unless the nodes reach each other on it. */
    private boolean isLocalOnly(Address listen) {
        return listen.isLoopback()
                && !listen.host().equals(template.peer().port().listen().host());
    }

    private ObjectNode member(String name, Address peer, String client) {
        return YAML.createObjectNode()
                .put("id", name)
                .put("peer", peer.toString())
                .put("client", client)
                .put("metrics", url(template.metrics().plainOnLoopback(), peer.host()));
    }

    private String url(PortConfig port, String nodeHost) {
        return isLocalOnly(port.listen())
                ? port.url()
                : new PortConfig(new Address(nodeHost, port.listen().port()), port.tls()).url();
    }
}
