package meridian.messaging;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.net.LinkShape;
import meridian.net.NettyTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("node")
@Tag("smoke")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RegionsTest {
    @AutoClose
    private final Nodes nodes = new Nodes("", "eu", "us", "us");

    @AfterEach
    void reset() {
        nodes.closeClients();
    }

    private static List<String> numbers(int count, int padding) {
        return IntStream.range(0, count).mapToObj(i -> i + ".".repeat(padding)).toList();
    }

    private void publish(int node, String subject, List<String> payloads) {
        Wire publisher = nodes.client(node);
        payloads.forEach(each -> publisher.send(Wire.pub(subject, each)));
        assertThat(publisher.exchange("")).isEmpty();
    }

    private static long received(Wire subscriber) {
        return subscriber.exchange("").chars().filter(each -> each == '|').count() / 2;
    }

    @Test
    void a_message_crosses_to_a_region_once_and_only_if_it_has_a_subscriber_there() {
        List<Wire> subscribers =
                List.of(nodes.subscriber(1, "news"), nodes.subscriber(2, "news"), nodes.subscriber(2, "news workers"));
        nodes.sync(0, 1);
        nodes.sync(0, 2);
        long before = nodes.total(0, "cross_region");

        publish(0, "other", numbers(100, 0));
        publish(0, "news", numbers(100, 0));

        subscribers.forEach(
                each -> assertThat(Stream.generate(each::payload).limit(100)).isEqualTo(numbers(100, 0)));
        await(before + 100, () -> nodes.total(0, "cross_region"));
    }

    @Test
    void a_queue_group_uses_all_members_in_the_region_and_others_only_without_them() {
        Wire far = nodes.subscriber(0, "jobs workers");
        List<Wire> near = List.of(nodes.subscriber(1, "jobs workers"), nodes.subscriber(2, "jobs workers"));
        nodes.sync(1, 0);
        nodes.sync(1, 2);
        await(
                "no node is suspect",
                () -> nodes.cluster.node(1).cluster().nodes(ClusterMember::isAlive),
                alive -> alive.size() == 3);

        publish(1, "jobs", numbers(200, 0));
        nodes.sync(1, 2);
        List<Long> shares = near.stream().map(RegionsTest::received).toList();
        assertThat(shares).allMatch(share -> share > 0);
        assertThat(shares.getFirst() + shares.getLast()).isEqualTo(200);

        near.forEach(each -> each.exchange("UNSUB 1|"));
        nodes.sync(1, 2);
        publish(1, "jobs", List.of("last"));
        assertThat(far.payload()).isEqualTo("last");
    }

    @Test
    void a_reply_arrives_even_if_its_request_has_overtaken_the_subscription_of_its_inbox() {
        for (int node : List.of(1, 2)) {
            Wire responder = nodes.subscriber(node, "echo" + node);
            nodes.sync(0, node);
            NettyTransport links = nodes.cluster.node(0).links();
            links.shape(new NodeId("n" + (node + 1)), LinkShape.delayed(Duration.ofMillis(200), Duration.ZERO));

            Wire requester = nodes.client(0);
            requester.send("SUB _INBOX." + node + " 1|" + Wire.pub("echo" + node + " _INBOX." + node, "hello"));
            responder.send(Wire.pub("_INBOX." + node, responder.payload()));

            assertThat(requester.payload()).isEqualTo("hello");
            nodes.cluster.heal(0);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1000, 10000", "150, 70, 1000"})
    void publishers_that_are_faster_than_the_link_are_slowed_down_and_lose_nothing(
            int publishers, int count, int size) {
        try (Nodes small = new Nodes("memory: 32MiB", "eu", "us")) {
            Wire subscriber = small.subscriber(1, "bulk");
            small.sync(0, 1);
            small.cluster.delay(1, Duration.ofMillis(100));
            List<String> payloads = numbers(count, size);

            for (Wire publisher :
                    Stream.generate(() -> small.client(0)).limit(publishers).toList()) {
                Thread.startVirtualThread(() -> {
                    payloads.forEach(each -> publisher.send(Wire.pub("bulk", publisher.hashCode() + " " + each)));
                    publisher.close();
                });
            }

            Map<String, List<String>> received = Stream.generate(subscriber::payload)
                    .limit((long) publishers * count)
                    .map(each -> each.split(" ", 2))
                    .collect(Collectors.groupingBy(
                            words -> words[0], Collectors.mapping(words -> words[1], Collectors.toList())));
            assertThat(received.values().stream().allMatch(payloads::equals)).isTrue();
        }
    }

    @Test
    void a_queue_member_that_drains_gets_the_messages_that_were_under_way() {
        Wire worker = nodes.subscriber(2, "tasks workers");
        nodes.sync(0, 2);
        nodes.cluster.delay(0, Duration.ofMillis(400));
        try {
            publish(0, "tasks", List.of("x"));

            assertThat(worker.exchange("UNSUB 1|")).isEqualTo("MSG tasks 1 1|x|");
        } finally {
            nodes.cluster.heal(0);
        }
    }

    @Test
    void clients_learn_the_nodes_of_their_region_or_else_all() {
        nodes.sync(0, 2);
        nodes.sync(1, 2);

        assertThat(nodes.client(1).info)
                .contains(":" + nodes.port(2) + "\"")
                .doesNotContain(":" + nodes.port(0) + "\"");
        assertThat(nodes.client(0).info).contains(":" + nodes.port(2) + "\"");
    }
}
