package meridian.cli.application;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import meridian.cli.ConfigProblems;
import meridian.cli.local.Installation;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import meridian.component.Component;
import meridian.component.application.ApplicationApi;
import meridian.component.application.ApplicationApi.Inventory;
import meridian.component.application.ApplyContext;
import meridian.component.application.ResourceType;
import meridian.server.config.InvalidConfigException;

/** What the commands for application files share. */
abstract class ApplicationCommand extends RemoteCommand {
    final List<Component<?>> components = Installation.of(context).components();

    static List<ResourceType<?>> typesOf(List<Component<?>> components) {
        return components.stream().flatMap(each -> each.resourceType().stream()).toList();
    }

    final List<ResourceType<?>> typesAndRole() {
        return Stream.concat(typesOf(components).stream(), Stream.of(new RoleResource(components, List.of())))
                .toList();
    }

    final ApplyPlan plan(ClusterConnection cluster, Path file, boolean singleNode) {
        String yaml = read(file);
        ApplicationApi.awaitSites(cluster);
        Inventory inventory = ApplicationApi.LIST.send(cluster, true);
        try {
            return new ApplyPlan(
                    new ApplicationFile(yaml, typesAndRole(), inventory.sites(), singleNode),
                    components,
                    inventory,
                    declared -> new ApplyContext(
                            context, remote, cluster, declared.resources(), RoleResource.accountOf(declared.name())));
        } catch (InvalidConfigException e) {
            throw new Failure(Text.printableLines(ConfigProblems.describe(file, e)) + "\nNothing was changed.", e);
        }
    }
}
