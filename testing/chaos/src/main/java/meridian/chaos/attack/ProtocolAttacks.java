package meridian.chaos.attack;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import meridian.base.Address;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Threads;
import meridian.s3.ObjectName;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** The attacks on the ports of Kafka, the cache and S3. Strings hold one byte in each character. */
final class ProtocolAttacks {
    private static final Duration SUSPENSION = Duration.ofSeconds(4);

    private ProtocolAttacks() {}

    static void kafkaSizes(Target target) throws IOException {
        Attack.hold(target.kafkaLogins(), 1_120, int32(512 << 10));
        Attack.hold(target.place().port("kafka"), 8, int32(16_000_000));
        for (Attacker attacker : target.attackers()) {
            Attack.hold(target.kafkaLogins(), 8, kafkaLogin(attacker) + int32(16_000_000));
        }
        Attack.hold(target.place().port("kafka"), 2_100, int32(16_000));
    }

    static void kafkaNames(Target target) throws IOException {
        StringBuilder requests = new StringBuilder();
        for (int i = 0; i < 1_000; i++) {
            requests.append(kafka(
                    ApiKeys.DESCRIBE_GROUPS,
                    new DescribeGroupsRequestData().setGroups(List.of(i + "x".repeat(15_000)))));
        }
        Attack.hold(target.place().port("kafka"), 4, requests.toString());
        for (Attacker attacker : target.attackers()) {
            Attack.hold(target.kafkaLogins(), 4, kafkaLogin(attacker) + requests);
        }
    }

    static void kafkaProcess(Target target) throws IOException {
        ProcessHandle broker = ProcessHandle.of(target.pid())
                .flatMap(node -> node.children()
                        .filter(child -> child.info().commandLine().orElse("").contains("kafka"))
                        .findFirst())
                .orElseThrow(() -> new ChaosFailure(target.place().id() + " has no process for Kafka."));
        new ProcessBuilder("sh", "-c", "kill -STOP " + broker.pid())
                .start()
                .onExit()
                .join();
        Threads.sleep(SUSPENSION);
        broker.destroyForcibly();
    }

    private static String kafkaLogin(Attacker attacker) {
        byte[] login = ("\0" + attacker.name() + "\0" + attacker.token()).getBytes(StandardCharsets.US_ASCII);
        return kafka(ApiKeys.SASL_HANDSHAKE, new SaslHandshakeRequestData().setMechanism("PLAIN"))
                + kafka(ApiKeys.SASL_AUTHENTICATE, new SaslAuthenticateRequestData().setAuthBytes(login));
    }

    private static String kafka(ApiKeys api, Message request) {
        short version = 1;
        ByteBuffer bytes = RequestUtils.serialize(
                new RequestHeader(api, version, "attacker", 1).data(), version, request, version);
        return int32(bytes.remaining()) + StandardCharsets.ISO_8859_1.decode(bytes);
    }

    private static String int32(int value) {
        return new String(ByteBuffer.allocate(Integer.BYTES).putInt(value).array(), StandardCharsets.ISO_8859_1);
    }

    static void cache(Target target, String login) throws IOException {
        Address port = target.place().port("cache");
        Attack.hold(port, 40, login + "*2\r\n$3\r\nGET\r\n$16000000\r\n" + "x".repeat(4_000_000));
        Attack.hold(port, 20, login + "*" + "0".repeat(1_000_000));
        Attack.hold(
                port,
                20,
                login
                        + Texts.resp("EVAL", "return unpack({},1,2^30)", "0")
                        + Texts.resp("EVAL", "while true do end", "0")
                        + Texts.resp("SETRANGE", Attacker.RESOURCE, "500000000", "x")
                        + Texts.resp("SETBIT", Attacker.RESOURCE, "4000000000", "1")
                        + Texts.resp("PSUBSCRIBE", "*a".repeat(500_000)));
    }

    static void s3(Target target) throws IOException {
        for (Attacker attacker : target.attackers()) {
            s3(target, attacker);
        }
    }

    private static void s3(Target target, Attacker attacker) throws IOException {
        ObjectName bucket = new ObjectName(Attacker.RESOURCE, "");
        String create = Texts.s3(target.s3(), attacker.token(), "PUT", new ObjectName("new", ""), Map.of());
        String delete = Texts.s3(target.s3(), attacker.token(), "POST", bucket, Map.of("delete", ""));
        String document = "<Delete>" + "<Object><Key>k</Key></Object>".repeat(70_000) + "</Delete>";
        Attack.hold(target.s3(), 300, create + "Content-Length: 100\r\n\r\n");
        Attack.hold(
                target.s3(),
                300,
                "POST /" + Attacker.RESOURCE + " HTTP/1.1\r\nContent-Type: multipart/form-data; boundary=b\r\n"
                        + "Content-Length: 100000\r\n\r\n--b");
        Attack.hold(target.s3(), 64, delete + "Content-Length: " + document.length() + "\r\n\r\n" + document);
    }
}
