package meridian.node.application;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.edge.GatewayConfig;
import meridian.main.Components;
import meridian.node.NodeConfig;
import meridian.pipeline.PipelineFile;
import meridian.server.Refusal;
import meridian.server.config.ConfigFile;
import meridian.server.config.InvalidConfigException;
import meridian.testkit.fuzz.FuzzTarget;

/** An input is a YAML file. Its first character says which: of a node, a gateway, a pipeline or an application. */
class YamlFuzzTest extends FuzzTarget {
    private static final List<Site> SITES = List.of(new Site(new NodeId("n1"), "eu", "a"));

    @Override
    protected void accept(byte[] input) {
        String text = new String(input, UTF_8);
        try {
            switch (text.isEmpty() ? ' ' : text.charAt(0)) {
                case 'n' -> NodeConfig.read(text.substring(1), Path.of(""), Components.ALL);
                case 'g' -> ConfigFile.read(text.substring(1), Path.of(""), GatewayConfig::read);
                case 'p' -> PipelineFile.parse(text.substring(1));
                case 'a' -> readApplication(text.substring(1));
                default -> {}
            }
        } catch (InvalidConfigException | Refusal _) {
            // The file is refused with its problems.
        }
    }

    /**
     * The cost is linear, but the factor is large. A service or a resource takes as little as three bytes of a file.
     * Reading one allocates up to 20 KB.
     */
    @Override
    protected Allowance allowance(String input) {
        long bytesPerByte = input.startsWith("a") || input.startsWith("g") ? 16 << 10 : 1 << 10;
        return new Allowance((64 << 20) + bytesPerByte * input.length(), Duration.ofSeconds(10));
    }

    /** The steps of {@link ApplyPlan} that need no cluster. */
    private static void readApplication(String yaml) {
        ApplicationFile file =
                new ApplicationFile(yaml, Components.ALL, SITES, "eu", Inventory.of(Optional.empty()), false);
        ApplicationFile.kindsAndRole(Components.ALL)
                .forEach(kind -> file.declarations(kind).forEach(each -> {
                    kind.nameProblem(each.name());
                    file.problems().attempt(each.settings(), () -> kind.parse(each));
                    kind.ports(each);
                }));
        file.problems().throwIfAny();
    }
}
