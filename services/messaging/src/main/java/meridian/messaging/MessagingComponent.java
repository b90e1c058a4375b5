package meridian.messaging;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.access.Permission.Action;
import meridian.api.ResourceGrant;
import meridian.api.ResourceKind;
import meridian.base.Address;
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
import meridian.messaging.RunningMessaging.Details;
import meridian.messaging.bridge.BridgeKind;
import meridian.messaging.command.MessageCommands;
import meridian.messaging.protocol.Rights;
import meridian.messaging.route.MessagingConfig;
import meridian.server.PortConfig;
import meridian.server.config.Fields;

/** Publish-subscribe and request-reply for NATS clients. */
public final class MessagingComponent implements Component<MessagingConfig> {
    @Override
    public String name() {
        return "messaging";
    }

    @Override
    public String meaning() {
        return "Publish-subscribe and request-reply for NATS clients.";
    }

    @Override
    public MessagingConfig configure(Fields section) {
        return MessagingConfig.read(section);
    }

    @Override
    public void configureProduction(ObjectNode section, Production production) {
        if (!production.open().contains(name())) {
            section.put("advertised-host", "127.0.0.1");
        }
    }

    @Override
    public List<ResourceGrant> applicationGrants(String application) {
        return List.of(new ResourceGrant(Action.READ_WRITE, ResourceType.SUBJECT.prefix(application + ".")));
    }

    @Override
    public List<String> resourceKinds() {
        return List.of(Rights.KIND);
    }

    @Override
    public List<PortSpec> ports() {
        return List.of(MessagingConfig.PORTS);
    }

    @Override
    public Optional<PortConfig> port(MessagingConfig config) {
        return Optional.of(config.port());
    }

    @Override
    public Optional<ClientProtocol> protocol() {
        return Optional.of(new NatsProtocol());
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "messaging",
                "Messaging",
                List.of(Rights.KIND),
                Details.class,
                nodes -> new ConsolePage.Headline(
                        Formats.count(ConsolePage.sum(nodes, Details::subscriptions), "subscription"),
                        Formats.count(ConsolePage.sum(nodes, Details::connections), "connection"))));
    }

    @Override
    public List<Chart> charts() {
        return List.of(Chart.rate("natsMessages", "NATS messages", Meters.of("meridian.messaging.received")));
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(BridgeKind.KIND);
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(MessageCommands.group());
    }

    @Override
    public HelpTopic helpTopic() {
        return HelpTopic.MESSAGING;
    }

    /** Topics are not in a backup. */
    @Override
    public RunningComponent start(MessagingConfig config, NodeContext node) {
        return config.startup() == Startup.NEVER ? RunningComponent.disabled("") : new RunningMessaging(config, node);
    }

    private static final class NatsProtocol implements ClientProtocol {
        @Override
        public String name() {
            return "nats";
        }

        @Override
        public String url(Address address, boolean tls) {
            return (tls ? "tls://" : "nats://") + address;
        }

        @Override
        public Map<String, String> variables(ClientProtocol.Target target) {
            Map<String, String> variables = new LinkedHashMap<>();
            variables.put(
                    "NATS_URL", url(target.addresses().getFirst(), target.tls().isPresent()));
            target.login().ifPresent(login -> variables.put("NATS_TOKEN", login.token()));
            target.tls().ifPresent(tls -> {
                variables.put("NATS_CA", tls.authorities().toString());
                Optional.ofNullable(tls.certificate()).ifPresent(file -> variables.put("NATS_CERT", file.toString()));
                Optional.ofNullable(tls.key()).ifPresent(file -> variables.put("NATS_KEY", file.toString()));
            });
            return variables;
        }
    }
}
