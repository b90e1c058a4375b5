package meridian.zookeeper;

import java.util.List;
import java.util.Optional;
import meridian.access.Permission.Action;
import meridian.api.ResourceGrant;
import meridian.base.Formats;
import meridian.cluster.ResourceType;
import meridian.command.CommandEntry;
import meridian.component.Chart;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.ConsolePage;
import meridian.component.Meters;
import meridian.component.NodeContext;
import meridian.component.PortSpec;
import meridian.component.RunningComponent;
import meridian.component.Startup;
import meridian.server.PortConfig;
import meridian.server.config.Fields;
import meridian.zookeeper.RunningZooKeeper.Details;
import meridian.zookeeper.command.ZkCommands;

/** Runs Apache ZooKeeper's server in a process beside the node, with the cluster's members and users. */
public final class ZooKeeperComponent implements Component<ZooKeeperConfig> {
    private static final ResourceType ZNODE = new ResourceType(ZkApi.KIND);

    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public String meaning() {
        return "Apache ZooKeeper, for the programs that need it.";
    }

    @Override
    public ZooKeeperConfig configure(Fields section) {
        return ZooKeeperConfig.read(section);
    }

    @Override
    public List<String> resourceKinds() {
        return List.of(ZkApi.KIND);
    }

    /** An application owns the znode with its name, unless that is ZooKeeper's own. */
    @Override
    public List<ResourceGrant> applicationGrants(String application) {
        if (application.equals("zookeeper")) {
            return List.of();
        }
        return List.of(new ResourceGrant(Action.READ_WRITE, ZNODE.prefix("/" + application + "/")));
    }

    @Override
    public List<PortSpec> ports() {
        return List.of(ZooKeeperConfig.PORTS);
    }

    @Override
    public Optional<PortConfig> port(ZooKeeperConfig config) {
        return Optional.of(config.port());
    }

    @Override
    public Optional<ClientProtocol> protocol() {
        return Optional.of(new ZooKeeperProtocol());
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "zookeeper",
                "ZooKeeper",
                List.of(ZkApi.KIND),
                Details.class,
                nodes -> new ConsolePage.Headline(
                        Formats.count(ConsolePage.max(nodes, Details::znodes), "znode"),
                        Formats.count(ConsolePage.sum(nodes, Details::connections), "connection"))));
    }

    @Override
    public List<Chart> charts() {
        return List.of(Chart.rate("zookeeperRequests", "ZooKeeper requests", Meters.of("meridian.zookeeper.requests")));
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(ZkCommands.group());
    }

    /** Znodes are not in a backup. */
    @Override
    public List<String> stateNotRestored() {
        return List.of("");
    }

    @Override
    public RunningComponent start(ZooKeeperConfig config, NodeContext node) {
        if (config.startup() == Startup.NEVER) {
            return RunningComponent.disabled("");
        }
        return ZooKeeperComponent.class.getResource("/org/apache/zookeeper/ZooKeeper.class") == null
                ? RunningComponent.disabled("not part of this installation")
                : new RunningZooKeeper(config, node);
    }
}
