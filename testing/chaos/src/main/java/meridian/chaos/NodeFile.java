package meridian.chaos;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.load.WorkloadKind;
import meridian.component.Component;
import meridian.component.PortSpec;
import meridian.main.Components;
import meridian.zookeeper.ZooKeeperConfig;

/** The configuration files of a cluster's nodes. */
final class NodeFile {
    /** Small caches, and a log truncated so early that a returning node needs a snapshot. */
    static final String SMALL = """
            store:
              write-buffer-bytes: 8MiB
              block-cache-bytes: 16MiB
            raft:
              unpersisted-bytes-max: 1MiB
              log-entries-kept: 5
            """;

    private static final ObjectMapper YAML = new YAMLMapper();

    private NodeFile() {}

    /** @param settings extra configuration, the same for all nodes */
    static String write(String cluster, NodeLayout place, List<NodeLayout> all, Site site, String settings) {
        String members = all.stream()
                .map(it -> "    - {id: %s, peer: '%s', client: '%s://%s', metrics: '%3$s://%s'}\n"
                        .formatted(it.id(), it.peer(), it.secure() ? "https" : "http", it.client(), it.metrics()))
                .collect(Collectors.joining());
        return withComponents(place, """
                node:
                  id: %s
                  region: %s
                  data: %s
                  sandbox: ${env:CHAOS_SANDBOX:-auto}
                cluster:
                  name: %s
                  members:
                %speer:
                  listen: %s
                %sclient:
                  listen: %s
                %smetrics:
                  listen: %s
                links:
                  shaping-allowed: true
                %s""".formatted(
                        place.id(),
                        place.region(),
                        place.data(),
                        cluster,
                        members,
                        place.peer(),
                        site.peerSettings(place),
                        place.client(),
                        site.clientSettings(place),
                        place.metrics(),
                        settings));
    }

    /** Adds the declared ports, and what the workloads need. */
    private static String withComponents(NodeLayout place, String yaml) {
        try {
            ObjectNode file = YAML.createObjectNode();
            for (WorkloadKind kind : WorkloadKind.values()) {
                file = YAML.readerForUpdating(file).readValue(kind.settings());
            }
            for (Component<?> component : Components.ALL) {
                for (PortSpec port : component.ports()) {
                    ObjectNode section = file.withObjectProperty(component.name())
                            .put(
                                    port.key(),
                                    place.port(port.nameOr(component.name())).toString());
                    place.certificates()
                            .filter(_ -> !port.isAuxiliary())
                            .ifPresent(folder -> secure(section.putObject("tls"), folder, place, port));
                }
            }
            return YAML.writeValueAsString(YAML.readerForUpdating(file).readValue(yaml));
        } catch (JsonProcessingException e) {
            throw new ChaosFailure("The settings are not YAML: " + e.getMessage(), e);
        }
    }

    private static void secure(ObjectNode tls, Path folder, NodeLayout place, PortSpec port) {
        tls.put("certificate", folder.resolve(place.id() + ".crt").toString())
                .put("key", folder.resolve(place.id() + ".key").toString());
        // Without access control only a certificate admits its clients on another machine.
        if (port.clientCertificates() || port.equals(ZooKeeperConfig.PORTS)) {
            tls.put("authorities", folder.resolve("clients-authority.crt").toString());
        }
    }
}
