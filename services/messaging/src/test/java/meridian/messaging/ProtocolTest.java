package meridian.messaging;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.terminal.ClusterCommands;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProtocolTest {
    private static final String ANNA = ",'user':'anna','pass':'secret'";
    private static final String ROOT = ",'user':'root','pass':'secret'";

    @AutoClose
    private final Nodes nodes = new Nodes(
            "memory: 32MiB, subscriptions-max: 2000000, udp: {clients: [127.0.0.0/8]}, websocket-origins: ['https://shop.test']",
            "eu");

    @AfterEach
    void reset() {
        nodes.closeClients();
        if (nodes.cluster.node(0).access().state().enabled()) {
            nodes.commands.disableAccessControl();
        }
        nodes.commands.until("message top", "n1 +eu +0 +0 ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
            SUB a.* 1|PUB a.b.c 1|x|PUB a 1|y|PUB a.b 1|z|   ; MSG a.b 1 1|z|
            SUB a.> 1|PUB a 1|y|pub  a.b.c  r 1|x|           ; MSG a.b.c 1 r 1|x|
            SUB a 1|UNSUB 1 2|PUB a 0||PUB a 0||PUB a 0||    ; MSG a 1 0||MSG a 1 0||
            SUB a 1|HPUB a 18 19|NATS/1.0|k: v||x|           ; HMSG a 1 18 19|NATS/1.0|k: v||x|
            SUB r 1|PUB a r 0||                              ; HMSG r 1 16 16|NATS/1.0 503|||
            SUB a..b 1|                                      ; -ERR 'Invalid Subject'|
            POST / HTTP/1.1|                                 ; -ERR 'Unknown Protocol Operation'|<closed>
            PUB a 1|xx|                                      ; -ERR 'Unknown Protocol Operation'|<closed>
            SUB a|                                           ; -ERR 'Parser Error'|<closed>
            SUB a 1|SUB a 1|PUB a 0||                        ; MSG a 1 0||
            PUB a -1|                                        ; -ERR 'Parser Error'|<closed>
            HPUB a 2 1|                                      ; -ERR 'Parser Error'|<closed>
            SUB a b c d e f|                                 ; -ERR 'Parser Error'|<closed>
            CONNECT {|                                       ; -ERR 'Parser Error'|<closed>
            PUB a 4294967297|                                ; -ERR 'Maximum Payload Violation'|<closed>
            """)
    void a_session(String sent, String received) {
        assertThat(nodes.client(0).exchange(sent)).isEqualTo(received);
    }

    @Test
    void a_client_is_held_to_the_options_that_it_has_declared() {
        assertThat(nodes.client(0, ",'headers':false,'no_responders':false").exchange("HPUB a 12 12|NATS/1.0|||"))
                .isEqualTo("-ERR 'message headers not supported'|<closed>");
        assertThat(nodes.client(0, ",'pedantic':true").exchange("PUB a.* 0||"))
                .isEqualTo("-ERR 'Invalid Publish Subject'|");
    }

    @Test
    void a_very_long_subscription_id_is_refused() {
        assertThat(nodes.client(0).exchange("SUB a " + "1".repeat(1000) + "|"))
                .isEqualTo("-ERR 'Parser Error'|<closed>");
    }

    @Test
    void an_endless_line_gets_an_error() {
        Wire client = nodes.client(0);
        client.send("PUB " + "a".repeat(4092));

        assertThat(client.line()).isEqualTo("-ERR 'maximum control line exceeded'");
    }

    @Test
    void a_subject_of_a_thousand_tokens_can_be_published_but_not_subscribed_to() {
        String subject = "a.".repeat(999) + "a";

        assertThat(nodes.subscriber(0, "a.>").exchange("SUB " + subject + " 2|" + Wire.pub(subject, "x")))
                .isEqualTo("-ERR 'Invalid Subject'|MSG " + subject + " 1 1|x|");
    }

    @Test
    void a_million_subscriptions_are_refused_at_the_memory_limit() {
        Wire greedy = nodes.client(0);
        long refused = 0;
        for (int from = 0; from < 1_000_000; from += 10_000) {
            String batch = IntStream.range(from, from + 10_000)
                    .mapToObj(i -> "SUB s." + i + " " + i + "|")
                    .collect(Collectors.joining());
            refused += greedy.exchange(batch).length() / "-ERR 'maximum subscriptions exceeded'|".length();
        }

        assertThat(refused).isBetween(985_000L, 995_000L);
        nodes.commands.until("doctor", "memory for subscriptions is nearly full");
    }

    @Test
    void a_subscriber_that_never_reads_is_disconnected_and_counted_and_others_lose_nothing() {
        nodes.subscriber(0, "a");
        Wire reader = nodes.subscriber(0, "a");

        for (int i = 0; i < 100; i++) {
            String payload = Integer.toString(i % 10).repeat(300_000);
            reader.send(Wire.pub("a", payload));
            assertThat(reader.payload().equals(payload)).isTrue();
        }

        await(1L, () -> nodes.total(0, "slow_consumers"));
    }

    @Test
    void a_large_message_takes_memory_once_for_all_its_subscriptions() {
        Wire client = nodes.client(0);
        IntStream.range(0, 25).forEach(sid -> client.send("SUB a " + sid + "|"));

        client.send(Wire.pub("a", "x".repeat(1 << 20)));

        assertThat(Stream.generate(client::payload).limit(25).map(String::length))
                .containsOnly(1 << 20);
    }

    @Test
    void a_client_that_ignores_pings_is_disconnected() {
        try (Nodes impatient = new Nodes("ping-interval: 1s", "eu")) {
            Wire silent = impatient.client(0);

            assertThat(Stream.generate(silent::line).dropWhile("PING"::equals).limit(2))
                    .containsExactly("-ERR 'Stale Connection'", Wire.CLOSED);
        }
    }

    @Test
    void a_client_needs_a_login_and_some_permission_on_subjects() {
        nodes.commands.enableAccessControl("readwrite a --on keys");

        assertThat(List.of("", ANNA, ",'user':'root','pass':'wrong'"))
                .map(login -> nodes.client(0, login).line())
                .containsOnly("-ERR 'Authorization Violation'");
        assertThat(nodes.commands.fails("message top --user anna")).contains("Permission denied");
    }

    @Test
    void a_grant_must_cover_all_that_a_pattern_matches() {
        nodes.commands.enableAccessControl("read orders. --prefix --on subject", "write orders.new --on subject");
        Wire anna = nodes.client(0, ANNA);

        assertThat(anna.exchange("SUB orders.> 1|PUB orders.new _INBOX.a 0||"))
                .isEqualTo("MSG orders.new 1 _INBOX.a 0||");
        assertThat(List.of(
                        "SUB > 2|",
                        "SUB *.new 2|",
                        "SUB _INBOX.> 2|",
                        "PUB orders.old 0||",
                        "PUB orders.new admin 0||"))
                .map(anna::exchange)
                .allMatch(response -> response.matches("-ERR 'Permissions Violation for [^|]*\\|"));
    }

    @Test
    void the_inbox_of_another_user_cannot_be_read() {
        nodes.commands.enableAccessControl("read a --on subject");
        nodes.client(0, ROOT).exchange("SUB _INBOX.theirs.* 1|");

        assertThat(nodes.client(0, ANNA).exchange("SUB _INBOX.mine.* 1|SUB _INBOX.theirs.> 2|"))
                .isEqualTo("-ERR 'Permissions Violation for Subscription to \"_INBOX.theirs.>\"'|");
        assertThat(nodes.commands.done("message top --user anna"))
                .contains("anna")
                .doesNotContain("root", "theirs");
    }

    @Test
    void one_user_cannot_take_all_the_memory_for_subscriptions() {
        nodes.commands.enableAccessControl("read a --on subject");
        String flood =
                IntStream.range(0, 20_000).mapToObj(i -> "SUB a " + i + "|").collect(Collectors.joining());

        assertThat(nodes.client(0, ANNA).exchange(flood)).startsWith("-ERR 'maximum subscriptions exceeded'");
        assertThat(nodes.client(0, ROOT).exchange("SUB b 1|")).isEmpty();
    }

    @Test
    void a_client_whose_subjects_are_costly_to_match_takes_turns_with_the_others() {
        Wire other = nodes.subscriber(0, "order");
        Wire costly = nodes.client(0);
        costly.exchange(IntStream.range(2048, 4096)
                .mapToObj(i ->
                        "SUB " + Integer.toBinaryString(i).replace("0", "*.").replace("1", "a.") + "z " + i + "|")
                .collect(Collectors.joining()));
        String flood = IntStream.range(0, 10_000)
                .mapToObj(i -> Wire.pub("a.".repeat(12) + i, ""))
                .collect(Collectors.joining());

        costly.send(Wire.pub("order", "first") + flood + Wire.pub("order", "last"));
        assertThat(other.payload()).isEqualTo("first");
        other.send(Wire.pub("order", "between"));

        assertThat(Stream.generate(other::payload).limit(2)).containsExactly("between", "last");
    }

    @Test
    void a_revoked_grant_ends_its_subscription() {
        nodes.commands.enableAccessControl("read a --on subject", "read b --on subject");
        Wire anna = nodes.client(0, ANNA);
        anna.exchange("SUB a 1|SUB b 2|");

        nodes.commands.done("role revoke clerk a --on subject --user root");

        assertThat(anna.line()).contains("Subscription to \"a\"");
        nodes.client(0, ROOT).exchange("PUB a 0||PUB b 0||");
        assertThat(anna.line()).isEqualTo("MSG b 2 0");
    }

    private void sendDatagrams(String... texts) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            for (String text : texts) {
                byte[] bytes = Bytes.utf8(text.replace("|", "\r\n")).array();
                socket.send(new DatagramPacket(bytes, bytes.length, InetAddress.getLoopbackAddress(), nodes.port(0)));
            }
        }
    }

    @Test
    void a_datagram_is_a_message_if_it_has_exactly_one() throws IOException {
        Wire subscriber = nodes.subscriber(0, "a");

        sendDatagrams("PUB a 1|x|PUB a 1|y|", "PUB a 9|x|", "PUB a reply 1|x|", "?|", Wire.pub("a", "z".repeat(5000)));

        assertThat(subscriber.payload()).isEqualTo("z".repeat(5000));
    }

    @Test
    void a_datagram_has_the_permissions_of_its_token() throws IOException {
        nodes.commands.enableAccessControl("write a --on subject");
        String login = "CONNECT {\"auth_token\":\""
                + nodes.commands.done("token create --user anna").strip() + "\"}|";
        Wire subscriber = nodes.client(0, ROOT);
        subscriber.exchange("SUB > 1|");

        sendDatagrams(
                "PUB a 1|1|", login + "PUB b 1|2|", login.replace("\"}", "x\"}") + "PUB a 1|3|", login + "PUB a 1|4|");

        assertThat(subscriber.payload()).isEqualTo("4");
    }

    @ParameterizedTest
    @CsvSource({"https://shop.test, 101", "https://evil.test, 403", "null, 403"})
    void only_the_listed_web_pages_may_connect(String origin, int status) throws IOException {
        assertHandshake("Origin: " + origin + "\r\n", status);
    }

    @Test
    void a_websocket_handshake_with_very_many_headers_is_refused() throws IOException {
        assertHandshake("a: b\r\n".repeat(200), 400);
    }

    private void assertHandshake(String headers, int status) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.port(0) + 1)) {
            socket.getOutputStream()
                    .write(Bytes.utf8("GET / HTTP/1.1\r\nSec-WebSocket-Key: a\r\nSec-WebSocket-Version: 13\r\n"
                                    + headers + "\r\n")
                            .array());

            assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 " + status);
        }
    }

    @Test
    void the_commands_send_a_request_and_reply_to_it() {
        assertThat(nodes.commands.fails("message request prices apples")).contains("No responders");
        CompletableFuture<String> responder = CompletableFuture.supplyAsync(
                () -> new ClusterCommands(nodes.cluster).done("message reply prices 1.99 --queue all --count 1"),
                Thread::startVirtualThread);
        nodes.commands.until("message top", "prices +all +1");

        assertThat(nodes.commands.done("message request prices apples --header Unit=kg"))
                .isEqualTo("1.99\n");
        assertThat(responder.join()).isEqualTo("prices [Unit: kg] apples\n");
    }
}
