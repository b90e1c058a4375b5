package meridian.zookeeper;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.base.Formats;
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

    private static final class ZooKeeperProtocol implements ClientProtocol {
        @Override
        public String name() {
            return "zookeeper";
        }

        @Override
        public String url(Address address, boolean tls) {
            return address.toString();
        }

        @Override
        public void reset(NodeContext node) throws InterruptedException {
            node.services().use(ZkOperations.class).deleteAll();
        }

        /** Few programs need it, and it is a process of its own. */
        @Override
        public boolean isLazyInDev() {
            return true;
        }

        @Override
        public Map<String, String> variables(ClientProtocol.Target target) {
            Map<String, String> variables = new LinkedHashMap<>();
            variables.put(
                    "ZK_HOST",
                    target.addresses().stream().map(Address::toString).collect(Collectors.joining(",")));
            target.login().ifPresent(login -> variables.put("ZK_DIGEST", login.user() + ":" + login.token()));
            return variables;
        }
    }
}
