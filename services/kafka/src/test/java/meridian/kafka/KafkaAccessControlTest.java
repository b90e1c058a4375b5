package meridian.kafka;

import static meridian.kafka.KafkaClients.createTopic;
import static meridian.kafka.KafkaClients.producer;
import static meridian.kafka.KafkaClients.read;
import static meridian.kafka.KafkaClients.settings;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import meridian.access.AccessKey;
import meridian.base.Bytes;
import meridian.terminal.ClusterCommands;
import meridian.terminal.Terminal;
import meridian.testcluster.TestCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** One node's Kafka with access control on. */
@Tag("node")
@Tag("smoke")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KafkaAccessControlTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(ClusterCommands.REQUIRED)
            .with(new KafkaComponent())
            .settings("kafka: {settings: {group.initial.rebalance.delay.ms: 0}}")
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);
    private final int port = cluster.port(0, "kafka");

    @BeforeAll
    void enable() {
        List.of("first", "orders", "receipts", "bulk").forEach(topic -> createTopic(commands, topic));
        commands.enableAccessControl(
                "read orders --on topic",
                "read office --on group",
                "write receipts --on topic",
                "write bulk --on topic");
        // The broker learns of the change a moment later.
        try (Admin admin = Admin.create(anonymous())) {
            await(
                    true,
                    () -> admin.describeTopics(List.of("orders"))
                            .allTopicNames()
                            .toCompletionStage()
                            .handle((_, error) -> error != null)
                            .toCompletableFuture()
                            .join());
        }
    }

    @Test
    void a_user_has_only_the_permissions_of_its_roles() {
        assertThat(read(login("anna", "secret"), "orders")).startsWith("1");
        assertThatThrownBy(() -> read(login("anna", "wrong"), "orders"))
                .isInstanceOf(SaslAuthenticationException.class);
        assertThatThrownBy(() -> read(login("anna", "secret"), "first"))
                .isInstanceOf(TopicAuthorizationException.class);
        assertThatThrownBy(() -> read(anonymous(), "orders")).isInstanceOf(TopicAuthorizationException.class);
        try (KafkaProducer<String, String> producer = producer(login("anna", "secret"))) {
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("orders", "mine"))
                            .get())
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    void a_command_logs_in_with_a_token_alone() {
        Terminal terminal = new Terminal(cluster.components());
        terminal.set("MERIDIAN_TOKEN", commands.done("token create --user root").strip());
        assertThat(terminal.execute(cluster.home(), "kafka", "topic", "list")).isZero();
        assertThat(terminal.out()).contains("orders");

        terminal.set("MERIDIAN_TOKEN", "wrong");
        assertThat(terminal.execute(cluster.home(), "kafka", "topic", "list")).isNotZero();
    }

    @Test
    void an_unauthenticated_client_sees_no_names() throws Exception {
        try (Admin root = Admin.create(login("root", "secret"));
                Admin admin = Admin.create(anonymous())) {
            root.alterConsumerGroupOffsets("hidden", Map.of(new TopicPartition("first", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            List<Integer> brokers =
                    root.describeCluster().nodes().get().stream().map(Node::id).toList();

            assertThat(admin.listTopics().names().get()).isEmpty();
            assertThat(admin.listGroups().all().get()).isEmpty();
            assertThatThrownBy(() ->
                            admin.describeLogDirs(brokers).allDescriptions().get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    @Test
    void a_large_request_before_the_login_is_not_read() throws IOException {
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port + 1)) {
            client.setSoTimeout(10_000);
            new DataOutputStream(client.getOutputStream()).writeInt(500_000);
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void a_large_request_of_an_unauthenticated_client_is_not_read() throws IOException {
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            client.setSoTimeout(10_000);
            new DataOutputStream(client.getOutputStream()).writeInt(500_000);
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    /** Returns a connection from that address, or empty if its SASL PLAIN login failed. */
    private Optional<Socket> logIn(String from, String user, String secret) throws IOException {
        Socket client = new Socket(InetAddress.getLoopbackAddress(), port + 1, InetAddress.getByName(from), 0);
        call(client, ApiKeys.SASL_HANDSHAKE, new SaslHandshakeRequestData().setMechanism("PLAIN"));
        byte[] login = Bytes.utf8("\0" + user + "\0" + secret).array();
        if (call(client, ApiKeys.SASL_AUTHENTICATE, new SaslAuthenticateRequestData().setAuthBytes(login)) == 0) {
            return Optional.of(client);
        }
        client.close();
        return Optional.empty();
    }

    /** Returns the error code of the response. */
    private static short call(Socket client, ApiKeys api, Message request) throws IOException {
        ByteBuffer bytes = RequestUtils.serialize(
                new RequestHeader(api, (short) 1, "test", 1).data(), (short) 1, request, (short) 1);
        DataOutputStream out = new DataOutputStream(client.getOutputStream());
        out.writeInt(bytes.remaining());
        out.write(Utils.toArray(bytes));
        DataInputStream in = new DataInputStream(client.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt())).getShort(Integer.BYTES);
    }

    @Test
    void a_connection_is_closed_when_its_token_becomes_invalid() throws IOException {
        String token = commands.done("token create --user anna").strip();
        try (Socket client = logIn("127.0.0.1", "anna", token).orElseThrow()) {
            commands.done("token revoke " + AccessKey.of(token).id() + " --user anna");
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(logIn("127.0.0.1", "anna", token)).isEmpty();
    }

    @Test
    void wrong_passwords_lock_out_only_their_address() throws IOException {
        for (int i = 0; i < 7; i++) {
            assertThat(logIn("127.0.0.2", "anna", "wrong")).isEmpty();
        }
        logIn("127.0.0.3", "anna", "secret").orElseThrow().close();
    }

    @Test
    @Tag("long")
    void the_metrics_name_no_groups() {
        commands.done("kafka topic consume first --group payroll --user root");
        String page = await("the lag", cluster.node(0).metrics()::scrape, text -> text.contains("group_lag_messages{"));
        assertThat(page).contains("group_lag_messages{group=\"*\"}").doesNotContain("payroll");
    }

    @Test
    void only_root_may_list_roles_as_acls() throws Exception {
        try (Admin admin = Admin.create(login("root", "secret"))) {
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                    .extracting(each -> each.entry().principal() + " "
                            + each.entry().operation() + " "
                            + each.pattern().resourceType() + " "
                            + each.pattern().name())
                    .contains("User:anna READ TOPIC orders", "User:anna READ GROUP office", "User:root ALL TOPIC *");
        }
        try (Admin admin = Admin.create(login("anna", "secret"))) {
            assertThatThrownBy(() ->
                            admin.describeAcls(AclBindingFilter.ANY).values().get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    @Test
    void a_writer_may_not_read() throws Exception {
        try (KafkaProducer<String, String> producer = producer(login("anna", "secret"))) {
            producer.send(new ProducerRecord<>("receipts", "mine")).get();
        }
        assertThatThrownBy(() -> read(login("anna", "secret"), "receipts"))
                .isInstanceOf(TopicAuthorizationException.class);
    }

    @Test
    void a_quota_throttles_only_its_user() throws Exception {
        try (Admin admin = Admin.create(login("root", "secret"))) {
            ClientQuotaEntity anna = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "anna"));
            ClientQuotaAlteration.Op slow = new ClientQuotaAlteration.Op("producer_byte_rate", 10_000.0);
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(anna, List.of(slow))))
                    .all()
                    .get();
        }
        assertThat(isThrottled("anna")).isTrue();
        assertThat(isThrottled("root")).isFalse();
    }

    private boolean isThrottled(String user) throws Exception {
        try (KafkaProducer<String, String> producer = producer(login(user, "secret"))) {
            for (int i = 0; i < 300; i++) {
                producer.send(new ProducerRecord<>("bulk", "x".repeat(20_000))).get();
                if (producer.metrics().values().stream()
                        .anyMatch(metric -> metric.metricName().name().equals("produce-throttle-time-max")
                                && (double) metric.metricValue() > 0)) {
                    return true;
                }
            }
            return false;
        }
    }

    private Map<String, Object> login(String user, String password) {
        Map<String, Object> settings = settings(port + 1);
        settings.put("security.protocol", "SASL_PLAINTEXT");
        settings.put("sasl.mechanism", "PLAIN");
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"" + user + "\" password=\""
                        + password + "\";");
        return settings;
    }

    private Map<String, Object> anonymous() {
        return settings(port);
    }

    @Test
    void a_writer_sees_its_topic_but_not_its_settings() {
        commands.done("kafka topic set receipts --set retention.ms=123456789 --user root");

        assertThat(commands.done("kafka topic show receipts -o json --user anna"))
                .contains("partitions")
                .doesNotContain("123456789");
        assertThat(commands.fails("kafka topic delete receipts --yes --user anna"))
                .contains("Permission denied");
    }
}
