package meridian.cli.application;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.command.ClusterConnection;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.component.application.ApplicationApi;
import meridian.component.application.ApplicationApi.Application;
import meridian.component.application.ApplicationApi.Inventory;
import meridian.component.application.ApplyContext;
import meridian.component.application.Declaration;
import meridian.component.application.FileSection;
import meridian.component.application.ResourceType;
import meridian.server.config.YamlTree;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Prints an application's file from the state of the cluster.",
        footer = {
            "",
            "Examples:",
            "  meridian export shop > shop.yaml",
            "  meridian export shop --all",
            "  meridian export --schema"
        })
public final class ExportCommand extends ApplicationCommand {
    @Parameters(paramLabel = "NAME", arity = "0..1", description = "The application.")
    private String name = "";

    @Option(names = "--all", description = "Add the resources that belong to no application. NAME may be new.")
    private boolean all;

    @Option(names = "--schema", description = "Print the JSON schema of application files instead.")
    private boolean schema;

    @Override
    public Integer call() {
        if (schema) {
            screen.json(ApplicationFile.schema(typesAndRole()));
            return ExitCode.OK;
        }
        return super.call();
    }

    @Override
    protected void run(ClusterConnection cluster) {
        Inventory inventory = ApplicationApi.LIST.send(cluster, true);
        Application application = inventory.find(name).orElseGet(() -> newApplication(inventory));
        ApplyContext source = new ApplyContext(context, remote, cluster, Set.of(), RoleResource.accountOf(name));
        Map<String, Object> file = new LinkedHashMap<>(Map.of("name", name));
        file.put(Declaration.HOME, application.home());
        file.put(Declaration.SURVIVE, application.survive());
        List<String> impliedGrants = new ArrayList<>();
        for (ResourceType<?> type : typesOf(components)) {
            Map<String, Object> resources = new TreeMap<>();
            for (String resource : names(type, inventory, source)) {
                Map<String, Object> keys = ResourceChange.keysOf(type.get(source, resource));
                keys.remove(Declaration.HOME, application.home());
                keys.remove(Declaration.SURVIVE, application.survive());
                resources.put(resource, keys);
                impliedGrants.addAll(type.grants(resource));
            }
            if (!resources.isEmpty()) {
                file.put(
                        type.section().key(),
                        ApplicationFile.isSingle(type.section()) ? resources.get(name) : resources);
            }
        }
        new RoleResource(components, impliedGrants)
                .explicitGrants(source, name)
                .ifPresent(role -> file.put(RoleResource.SECTION.key(), ResourceChange.keysOf(role)));
        screen.print(YamlTree.write(file).stripTrailing());
    }

    private Application newApplication(Inventory inventory) {
        if (!all || name.isEmpty()) {
            throw new Failure("There is no application \"" + name + "\". Applications: "
                    + inventory.applications().stream().map(Application::name).toList());
        }
        String home = inventory.sites().getFirst().region();
        Survival best = Stream.of(Survival.REGION, Survival.ZONE)
                .filter(each ->
                        new VoterPlacement(home, each).lack(inventory.sites()).isEmpty())
                .findFirst()
                .orElse(Survival.NONE);
        return new Application(name, home, best.word(), Set.of());
    }

    private List<String> names(ResourceType<?> type, Inventory inventory, ApplyContext source) {
        FileSection section = type.section();
        Set<String> owned = inventory.resourcesOf(name);
        if (!all && owned.stream().noneMatch(id -> id.startsWith(section.id("")))) {
            return List.of();
        }
        return type.names(source).stream()
                .filter(each ->
                        all ? inventory.otherOwner(name, section.id(each)).isEmpty() : owned.contains(section.id(each)))
                .toList();
    }
}
