package meridian.kafka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.component.ClientProtocol;
import meridian.component.NodeContext;
import meridian.component.Topics;

/** How Kafka clients find the brokers. It uses no class of Kafka, which a package may lack. */
final class KafkaProtocol implements ClientProtocol {
    private static final DevOption TOPIC = new DevOption("topic", "NAME[:PARTITIONS]", "A topic to create.");

    /** Faster to start and to join than the defaults, on a single broker. */
    private static final Map<String, String> DEVELOPMENT = Map.of(
            "auto.create.topics.enable", "true",
            "group.initial.rebalance.delay.ms", "0",
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1",
            "share.coordinator.state.topic.num.partitions", "1",
            "broker.heartbeat.interval.ms", "500",
            "controller.quorum.append.linger.ms", "0");

    @Override
    public String name() {
        return "kafka";
    }

    @Override
    public String url(Address address, boolean tls) {
        return address.toString();
    }

    @Override
    public Map<String, String> variables(Target target) {
        boolean logsIn = target.login().isPresent();
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put(
                "KAFKA_BOOTSTRAP_SERVERS",
                target.addresses().stream()
                        .map(each -> new Address(each.host(), each.port() + (logsIn ? 1 : 0)).toString())
                        .collect(Collectors.joining(",")));
        variables.put(
                "KAFKA_SECURITY_PROTOCOL",
                (logsIn ? "SASL_" : "") + (target.tls().isPresent() ? "SSL" : "PLAINTEXT"));
        target.login().ifPresent(login -> {
            variables.put("KAFKA_SASL_MECHANISM", "PLAIN");
            variables.put("KAFKA_SASL_USERNAME", login.user());
            variables.put("KAFKA_SASL_PASSWORD", login.token());
        });
        target.tls()
                .ifPresent(tls -> variables.put(
                        "KAFKA_SSL_CA_LOCATION",
                        tls.authorities().toAbsolutePath().toString()));
        return variables;
    }

    @Override
    public List<DevOption> devOptions() {
        return List.of(TOPIC);
    }

    @Override
    public void configureDev(ObjectNode section, String advertisedHost, Function<DevOption, List<String>> options) {
        section.put("advertised-host", advertisedHost);
        new TreeMap<>(DEVELOPMENT).forEach(section.putObject("settings")::put);
    }

    @Override
    public void seed(NodeContext node, Address address, Function<DevOption, List<String>> options) {
        if (!options.apply(TOPIC).isEmpty()) {
            node.services().use(DevTopics.class).create(options.apply(TOPIC));
        }
    }

    @Override
    public Map<String, String> springProperties(Target target) {
        Map<String, String> variables = variables(target);
        Map<String, String> properties = new TreeMap<>();
        properties.put(
                "spring.kafka.bootstrap-servers", Objects.requireNonNull(variables.get("KAFKA_BOOTSTRAP_SERVERS")));
        properties.put(
                "spring.kafka.security.protocol", Objects.requireNonNull(variables.get("KAFKA_SECURITY_PROTOCOL")));
        target.login().ifPresent(login -> {
            properties.put("spring.kafka.properties.sasl.mechanism", "PLAIN");
            properties.put(
                    "spring.kafka.properties.sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required username=\""
                            + login.user().replaceAll("[\"\\\\]", "\\\\$0") + "\" password=\"" + login.token() + "\";");
        });
        target.tls().ifPresent(tls -> {
            properties.put("spring.kafka.ssl.trust-store-type", "PEM");
            properties.put(
                    "spring.kafka.ssl.trust-store-location",
                    "file:" + tls.authorities().toAbsolutePath());
        });
        return properties;
    }

    @Override
    public void reset(NodeContext node) throws InterruptedException {
        node.services().use(Topics.class).abortTransactions(_ -> true);
        node.services().use(DevTopics.class).empty();
    }
}
