package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.api.ResourceKind;
import meridian.base.Machine;
import meridian.cluster.ResourceType;
import meridian.component.Component;
import meridian.component.PortSpec;
import meridian.node.NodeConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rest of the project knows a component only through its declarations. */
class DeclarationsTest {
    private static final Path ROOT = Path.of("..", "..");

    /** These use the word for something else, or name a key that clients write. */
    private static final Map<String, Set<String>> EXCEPTIONS = Map.of(
            "cache",
            Set.of("ResourceType.java"),
            "files",
            Set.of("NodeDetails.java", "Problems.java", "SnapshotSummary.java"),
            "time",
            Set.of("Amount.java", "AuditEntry.java", "AuditLog.java"),
            "query",
            Set.of("OpenApi.java"),
            "deploy",
            Set.of("Commands.java"),
            "telemetry",
            Set.of("Buckets.java", "Telemetry.java"),
            "kafka",
            Set.of("Outbox.java", "Logs.java", "LogStart.java"));

    /** The folder of a component in {@code services}. The others, and the etcd API, are parts of the node itself. */
    static Optional<Path> folderOf(Component<?> component) {
        String module = component.getClass().getPackageName().replace("meridian.", "");
        return Optional.of(ROOT.resolve("services").resolve(module))
                .filter(folder -> !module.equals("etcd") && Files.isDirectory(folder));
    }

    static List<Component<?>> services() {
        return Components.ALL.stream()
                .filter(component -> folderOf(component).isPresent())
                .toList();
    }

    /** In a string: the name alone, as a part of a path or of a metric, or as the section of a setting. */
    private static boolean names(String source, String component) {
        return Pattern.compile("\"(|[^\" ]*/|meridian[._]|org\\.apache\\.)%s(|[./_][^\" ]*)\"".formatted(component))
                .matcher(source)
                .find();
    }

    private static List<Path> sources(String folder) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
            return files.filter(file -> file.toString().matches(".*/src/main/java/.*\\.java"))
                    .filter(file -> !file.startsWith(ROOT.resolve("app/main")))
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"app", "core"})
    void no_source_outside_the_list_names_a_component(String folder) throws IOException {
        List<String> uses = new ArrayList<>();
        assertThat(sources(folder)).isNotEmpty();
        for (Path file : sources(folder)) {
            String source = Files.readString(file);
            services().stream()
                    .map(Component::name)
                    .filter(name -> !EXCEPTIONS
                            .getOrDefault(name, Set.of())
                            .contains(file.getFileName().toString()))
                    .filter(name -> names(source, name))
                    .forEach(name -> uses.add(file.getFileName() + " names " + name));
        }
        assertThat(uses).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "section(file, \"cache\")",
                "node.at(\"/components/cache/details\")",
                "Meters.of(\"meridian.cache.hits\")"
            })
    void a_component_name_is_detected(String source) {
        assertThat(names(source, "cache")).isTrue();
    }

    @Test
    void the_table_of_residencies_knows_the_kinds_that_have_one_and_none_that_is_undeclared() {
        List<ResourceKind<?, ?>> kinds = Components.ALL.stream()
                .flatMap(component -> component.resources().stream())
                .toList();
        // Applications belong to the node itself, and the others are only destinations of exports.
        Set<String> declared = new HashSet<>(Set.of("applications", "connections", "endpoints", "flink", "models"));
        kinds.forEach(kind -> declared.add(kind.section()));
        Components.ALL.forEach(component -> declared.addAll(component.resourceKinds()));

        assertThat(ResourceType.WITH_RESIDENCY.stream().map(ResourceType::word))
                .containsAll(kinds.stream()
                        .filter(ResourceKind::hasResidency)
                        .map(ResourceKind::section)
                        .toList())
                .isSubsetOf(declared);
    }

    @Test
    void a_port_beyond_loopback_needs_tls_or_the_insecure_setting() {
        for (Component<?> component : services()) {
            for (PortSpec port : component.ports().stream()
                    .filter(each -> !each.isAuxiliary())
                    .toList()) {
                String yaml = "%s: {%s: '0.0.0.0:1'}".formatted(component.name(), port.key());
                assertThatThrownBy(() -> NodeConfig.read(yaml, ROOT, Components.ALL))
                        .hasMessageContaining(component.name() + ".tls");
                assertThat(NodeConfig.read(yaml + "\nnode: {allow-insecure: true}", ROOT, Components.ALL)
                                .openPorts())
                        .containsExactly(component.name() + ".listen 0.0.0.0:1");
            }
        }
    }

    @Test
    void a_declared_page_has_a_source_with_its_name() throws IOException {
        for (Component<?> component : services()) {
            if (component.page().isPresent()) {
                assertThat(Files.readString(folderOf(component).orElseThrow().resolve("src/main/web/page.tsx")))
                        .contains("name: \"" + component.page().get().name() + "\"");
            }
        }
    }

    @Test
    void a_component_with_a_port_has_a_page_a_chart_alerts_a_dashboard_and_a_contract_test() {
        assertThat(services())
                .filteredOn(component -> !component.ports().isEmpty())
                .isNotEmpty()
                .allSatisfy(component -> {
                    assertThat(component.page()).isPresent();
                    assertThat(component.charts()).isNotEmpty();
                    Path ops = folderOf(component).orElseThrow().resolve("src/main/ops");
                    assertThat(ops.resolve("rules.yaml")).exists();
                    assertThat(ops.resolve("dashboard.py")).exists();
                    assertThat(folderOf(component).orElseThrow().resolve("src/test"))
                            .isDirectoryRecursivelyContaining(
                                    file -> file.toString().endsWith("ContractTest.java")
                                            && new String(Machine.disk().read(file), StandardCharsets.UTF_8)
                                                    .contains("extends ComponentContract"));
                });
    }
}
