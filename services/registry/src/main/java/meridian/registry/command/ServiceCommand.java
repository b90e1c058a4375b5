package meridian.registry.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import meridian.command.ClusterCommand;
import meridian.command.Failure;
import meridian.registry.RegistryConfig;
import picocli.CommandLine.Option;

/** What the subcommands of {@code meridian service} share. */
abstract class ServiceCommand extends ClusterCommand implements Callable<Integer> {
    @Option(
            names = "--region",
            paramLabel = "REGION",
            description = "The region (default: all for reading, that of the first node for registering).")
    private String region = "";

    /** @param regions the selected ones, beginning with that of the node */
    abstract int run(RegistryClient client, List<String> regions) throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        RegistryClient client = new RegistryClient(remote, RegistryConfig.PORT.usual());
        List<String> all = client.get("catalog/datacenters")
                .json()
                .valueStream()
                .map(JsonNode::asText)
                .toList();
        if (!region.isEmpty() && !all.contains(region)) {
            throw new Failure("There is no region \"" + region + "\". Choose from " + String.join(", ", all) + ".");
        }
        return run(client, region.isEmpty() ? all : List.of(region));
    }
}
