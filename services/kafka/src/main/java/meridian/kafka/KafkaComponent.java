package meridian.kafka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.access.Permission.Action;
import meridian.api.ResourceGrant;
import meridian.api.ResourceKind;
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
import meridian.component.Production;
import meridian.component.RunningComponent;
import meridian.component.Startup;
import meridian.kafka.KafkaService.Details;
import meridian.kafka.broker.BrokerTraining;
import meridian.kafka.command.KafkaCommands;
import meridian.kafka.feed.FeedRegistry;
import meridian.kafka.membership.BrokerRegistry;
import meridian.kafka.placement.ReplicationFactor;
import meridian.kafka.security.RoleAuthorizer;
import meridian.server.PortConfig;
import meridian.server.config.Fields;

/** Kafka-compatible log and queues. Its section is {@code kafka}, since {@code log} configures the node's logging. */
public final class KafkaComponent implements Component<KafkaComponentConfig> {
    static final ResourceType GROUP = new ResourceType("group");
    private static final ResourceType TRANSACTION = new ResourceType("transaction");

    @Override
    public String name() {
        return "kafka";
    }

    @Override
    public String meaning() {
        return "Topics and queues, served by Apache Kafka's broker in a child process.";
    }

    @Override
    public KafkaComponentConfig configure(Fields section) {
        return KafkaComponentConfig.read(section);
    }

    @Override
    public void configureProduction(ObjectNode section, Production production) {
        // A client connects to all brokers, so even the applications on the nodes need more than loopback.
        production.listenEverywhere(section, KafkaComponentConfig.PORTS);
        section.put("public", production.open().contains(name()));
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(TopicKind.KIND, QueueKind.KIND, FeedKind.KIND);
    }

    @Override
    public List<CommandEntry> commands() {
        return KafkaCommands.all();
    }

    @Override
    public HelpTopic helpTopic() {
        return HelpTopic.MESSAGING;
    }

    @Override
    public List<ResourceGrant> applicationGrants(String application) {
        return List.of(
                new ResourceGrant(Action.READ, GROUP.id(application)),
                new ResourceGrant(Action.READ, GROUP.prefix(application + "-")),
                new ResourceGrant(Action.WRITE, TRANSACTION.id(application)),
                new ResourceGrant(Action.WRITE, TRANSACTION.prefix(application + "-")));
    }

    @Override
    public List<String> resourceKinds() {
        return RoleAuthorizer.KINDS;
    }

    @Override
    public Optional<PortConfig> port(KafkaComponentConfig config) {
        return Optional.of(config.port());
    }

    @Override
    public Optional<ClientProtocol> protocol() {
        return Optional.of(new KafkaProtocol());
    }

    @Override
    public List<PortSpec> ports() {
        return List.of(KafkaComponentConfig.PORTS);
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "kafka",
                "Kafka",
                RoleAuthorizer.KINDS,
                Details.class,
                nodes -> new ConsolePage.Headline(
                        Formats.count(ConsolePage.sum(nodes, Details::leaders), "partition"),
                        Formats.bytes(ConsolePage.sum(nodes, Details::bytes)))));
    }

    @Override
    public List<Chart> charts() {
        return List.of(Chart.rate("messages", "Messages", Meters.of("meridian.kafka.messages.in")));
    }

    @Override
    public RunningComponent start(KafkaComponentConfig config, NodeContext node) {
        if (config.startup() != Startup.NEVER && isInstalled()) {
            return KafkaService.start(config, node);
        }
        FeedRegistry.closeOutboxes(node);
        return RunningComponent.disabled(config.startup() == Startup.NEVER ? "" : "not part of this installation");
    }

    @Override
    public void trainAot(Path build) throws InterruptedException {
        if (isInstalled()) {
            BrokerTraining.run(build);
        }
    }

    /** Packages can be built without Kafka. */
    private static boolean isInstalled() {
        try {
            Class.forName("kafka.server.KafkaRaftServer", false, KafkaComponent.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException _) {
            return false;
        }
    }

    @Override
    public List<String> stateNotRestored() {
        return List.of(BrokerRegistry.BROKERS, ReplicationFactor.KEY, Recovery.MARKS);
    }
}
