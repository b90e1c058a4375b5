package meridian.registry;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.access.Permission.Action;
import meridian.api.ResourceGrant;
import meridian.base.Formats;
import meridian.cluster.ResourceType;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import meridian.component.Chart;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.ConsolePage;
import meridian.component.Meters;
import meridian.component.NodeContext;
import meridian.component.PortSpec;
import meridian.component.RunningComponent;
import meridian.registry.RunningRegistry.Details;
import meridian.registry.catalog.Permissions;
import meridian.registry.command.ServiceCommands;
import meridian.registry.dns.DnsConfig;
import meridian.server.PortConfig;
import meridian.server.config.Fields;

/** Service discovery with Consul's HTTP API, DNS and health checks. */
public final class RegistryComponent implements Component<RegistryConfig> {
    private static final ResourceType KEY = new ResourceType("registry-key");

    @Override
    public String name() {
        return "registry";
    }

    @Override
    public String meaning() {
        return "The service registry: Consul's HTTP API, DNS and health checks.";
    }

    @Override
    public RegistryConfig configure(Fields section) {
        return RegistryConfig.read(section);
    }

    @Override
    public List<ResourceGrant> applicationGrants(String application) {
        List<ResourceGrant> grants = new ArrayList<>();
        grants.add(new ResourceGrant(Action.READ_WRITE, ResourceType.SERVICE.id(application)));
        grants.add(new ResourceGrant(Action.READ_WRITE, ResourceType.SERVICE.prefix(application + "-")));
        // Spring Cloud reads its settings from these folders, for all applications and for this one.
        for (String folder : List.of("config/application", "config/" + application)) {
            grants.add(new ResourceGrant(Action.READ, KEY.prefix(folder + "/")));
            grants.add(new ResourceGrant(Action.READ, KEY.prefix(folder + ",")));
        }
        // Each of its services also has a folder, with its name in the registry.
        grants.add(new ResourceGrant(Action.READ, KEY.prefix("config/" + application + "-")));
        return grants;
    }

    @Override
    public List<String> resourceKinds() {
        return List.of(Permissions.SERVICE, Permissions.CHECK_TARGET, Permissions.KEY, Permissions.NODE);
    }

    @Override
    public List<PortSpec> ports() {
        return List.of(RegistryConfig.PORT, DnsConfig.PORT);
    }

    @Override
    public Optional<PortConfig> port(RegistryConfig config) {
        return Optional.of(config.port());
    }

    @Override
    public Optional<ClientProtocol> protocol() {
        return Optional.of(new ConsulProtocol());
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "registry",
                "Registry",
                List.of(Permissions.SERVICE),
                Details.class,
                nodes -> nodes.stream()
                        .findFirst()
                        .map(details -> new ConsolePage.Headline(
                                Formats.count(details.instances(), "instance"),
                                Formats.count(details.criticalChecks(), "critical check")))
                        .orElse(ConsolePage.Headline.NONE)));
    }

    @Override
    public List<Chart> charts() {
        return List.of(Chart.rate("registryRequests", "Registry requests", Meters.of("meridian.registry.requests")));
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(ServiceCommands.group());
    }

    @Override
    public HelpTopic helpTopic() {
        return HelpTopic.TRAFFIC;
    }

    @Override
    public RunningComponent start(RegistryConfig config, NodeContext node) {
        return new RunningRegistry(config, node);
    }
}
