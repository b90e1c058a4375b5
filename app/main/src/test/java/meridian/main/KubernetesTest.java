package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import meridian.component.Component;
import meridian.component.PortSpec;
import meridian.node.NodeConfig;
import org.junit.jupiter.api.Test;

/** The manifests for Kubernetes, read as strictly as its own server reads them. */
class KubernetesTest {
    private static final Path FOLDER = Path.of("..", "..", "packaging", "kubernetes");
    private static final Map<String, Check> CHECKS = Map.of(
            "StatefulSet", V1StatefulSet::validateJsonElement,
            "Service", V1Service::validateJsonElement,
            "PodDisruptionBudget", V1PodDisruptionBudget::validateJsonElement);

    @FunctionalInterface
    private interface Check {
        void accept(JsonElement object) throws IOException;
    }

    @Test
    void every_field_is_in_the_kubernetes_schema() throws IOException {
        for (String file : resources()) {
            for (JsonNode object : objects(Files.readString(FOLDER.resolve(file)))) {
                String kind = object.path("kind").asText();
                Objects.requireNonNull(CHECKS.get(kind), kind).accept(JsonParser.parseString(object.toString()));
            }
        }
    }

    @Test
    void a_misspelt_field_is_noticed() throws IOException {
        String yaml = Files.readString(FOLDER.resolve("statefulset.yaml")).replace("periodSeconds", "periodSecond");
        JsonElement object = JsonParser.parseString(objects(yaml).getFirst().toString());

        assertThatThrownBy(() -> V1StatefulSet.validateJsonElement(object)).hasMessageContaining("periodSecond");
    }

    @Test
    void each_pod_gets_a_configuration_that_a_node_accepts() throws IOException {
        String yaml = Files.readString(FOLDER.resolve("meridian.yaml")).replace("${env:POD_NAMESPACE}", "default");
        List<String> members = NodeConfig.read(yaml.replace("${env:POD_NAME}", "meridian-0"), FOLDER, Components.ALL)
                .cluster()
                .members()
                .stream()
                .map(member -> member.id().name())
                .toList();

        assertThat(members).hasSize(replicas());
        for (String pod : members) {
            NodeConfig config = NodeConfig.read(yaml.replace("${env:POD_NAME}", pod), FOLDER, Components.ALL);
            assertThat(config.node().id().name()).isEqualTo(pod);
            assertThat(config.client().tls().orElseThrow().certificate())
                    .hasToString("/etc/meridian/certificates/" + pod + ".crt");
        }
    }

    @Test
    void every_declared_port_is_configured_and_exposed() throws IOException {
        JsonNode config =
                objects(Files.readString(FOLDER.resolve("meridian.yaml"))).getFirst();
        JsonNode pod =
                objects(Files.readString(FOLDER.resolve("statefulset.yaml"))).getFirst();
        JsonNode service =
                objects(Files.readString(FOLDER.resolve("services.yaml"))).getFirst();
        for (Component<?> component : Components.ALL) {
            for (PortSpec port : component.ports()) {
                assertThat(config.path(component.name()).path(port.key()).asText())
                        .as(component.name())
                        .isEqualTo("0.0.0.0:" + port.usual());
                assertThat(pod.findValuesAsText("containerPort")).contains(Integer.toString(port.usual()));
                assertThat(service.findValuesAsText("port")).contains(Integer.toString(port.usual()));
            }
        }
    }

    private static int replicas() throws IOException {
        return objects(Files.readString(FOLDER.resolve("statefulset.yaml")))
                .getFirst()
                .path("spec")
                .path("replicas")
                .asInt();
    }

    private static List<String> resources() throws IOException {
        List<String> files = new YAMLMapper()
                .readTree(FOLDER.resolve("kustomization.yaml").toFile())
                .path("resources")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
        assertThat(files).isNotEmpty();
        return files;
    }

    private static List<JsonNode> objects(String yaml) throws IOException {
        YAMLMapper mapper = new YAMLMapper();
        return mapper.readerFor(JsonNode.class).<JsonNode>readValues(yaml).readAll();
    }
}
