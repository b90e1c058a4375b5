package meridian.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.testcluster.TestCluster;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.ClientSubnetOption;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

@Tag("node")
@Tag("smoke")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DnsTest {
    @AutoClose
    private final DatagramSocket recursor = new DatagramSocket(0, InetAddress.getLoopbackAddress());

    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(new RegistryComponent())
            .settings("""
            registry:
              dns:
                domain: corp.test
                clients: 127.0.0.1
                responses-per-second: 5
                recursors: "127.0.0.1:%d"
                geo: {names: [{name: www.example.org, service: web}], nameservers: ns1.example.org}
            """.formatted(recursor.getLocalPort()))
            .start();

    DnsTest() throws IOException {
        Consul consul = new Consul(cluster, 0);
        consul.register(
                "'Name':'Web','ID':'a','Address':'10.0.0.1','Port':80,'Tags':['v1.2'],'Weights':{'Passing':7},'TaggedAddresses':{'wan':{'Address':'192.0.2.1'}}");
        consul.register("'Name':'web','ID':'b','Address':'fd00::1','Port':81");
        consul.register("'Name':'web','ID':'critical','Address':'10.0.0.3','Check':{'TTL':'1h'}");
        consul.register("'Name':'db','Address':'db.example.com','Port':5432");
        consul.register("'Name':'db','ID':'not-a-host','Address':'@'");
        consul.send("POST", "query", "{'Name':'front','Service':{'Service':'web'}}");
        consul.put(
                "txn",
                IntStream.range(0, 100)
                        .mapToObj(
                                "{'Service':{'Verb':'set','Node':'n1','Service':{'Service':'many','ID':'m%1$d','Address':'10.1.0.%1$d'}}}"
                                        ::formatted)
                        .toList()
                        .toString());
        Thread.startVirtualThread(this::recurse);
    }

    private void recurse() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[512], 512);
                recursor.receive(packet);
                Message message = new Message(packet.getData());
                message.getHeader().setFlag(Flags.QR);
                message.addRecord(
                        new ARecord(
                                message.getQuestion().getName(), DClass.IN, 60, InetAddress.ofLiteral("198.51.100.1")),
                        Section.ANSWER);
                packet.setData(message.toWire());
                recursor.send(packet);
            }
        } catch (IOException _) {
            // The tests have ended.
        }
    }

    private Dig dig() {
        return new Dig(cluster, 0);
    }

    private DatagramSocket socket(String source) throws IOException {
        DatagramSocket socket = new DatagramSocket(0, InetAddress.ofLiteral(source));
        socket.connect(dig().resolver().getAddress());
        socket.setSoTimeout(30_000);
        return socket;
    }

    private static Message receive(DatagramSocket socket) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[2048], 2048);
        socket.receive(packet);
        return new Message(packet.getData());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        web.service.corp.test          | A    | 10.0.0.1
        WEB.Service.LOCAL.corp.test    | AAAA | fd00:0:0:0:0:0:0:1
        v1.2.web.service.corp.test     | SRV  | 1 7 80 0a000001.addr.local.corp.test.
        0a000001.addr.local.corp.test  | A    | 10.0.0.1
        _db._tcp.service.corp.test     | SRV  | 1 1 5432 db.example.com.
        _db._tcp.corp.test             | SRV  | 1 1 5432 db.example.com.
        db.service.corp.test           | A    | db.example.com.,198.51.100.1
        front.query.corp.test          | A    | 10.0.0.1
        n1.node.corp.test              | A    | 127.0.0.1
        n1.node.corp.test              | TXT  | zone=local
        1.0.0.127.in-addr.arpa         | PTR  | n1.node.local.corp.test.
        1.0.0.10.in-addr.arpa          | PTR  | Web.service.local.corp.test.
        corp.test                      | NS   | n1.node.local.corp.test.
        corp.test                      | SOA  | ns.corp.test. hostmaster.corp.test. 1 3600 600 86400 0
        www.example.org                | A    | 192.0.2.1
        www.example.org                | NS   | ns1.example.org.
        other.example.com              | A    | 198.51.100.1
        """)
    void it_answers_over_udp_and_tcp(String name, String type, String expected) {
        assertThat(dig().answers(name, type)).containsExactly(expected.split(",", -1));
        assertThat(dig().with(each -> each.setTCP(true)).answers(name, type)).containsExactly(expected.split(",", -1));
    }

    @ParameterizedTest
    @CsvSource({
        "none.service,A,NXDOMAIN",
        "v9.web.service,A,NXDOMAIN",
        "web.service.moon,A,NXDOMAIN",
        "web.service,MX,NOERROR",
        "service,A,NOERROR"
    })
    void a_negative_answer_has_the_soa(String name, String type, String rcode) {
        Message response = dig().ask(name + ".corp.test", type);
        assertThat(Rcode.string(response.getRcode())).isEqualTo(rcode);
        assertThat(response.getSection(Section.AUTHORITY)).hasSize(1);
    }

    @Test
    void an_srv_answer_brings_its_addresses() {
        assertThat(dig().ask("web.service.corp.test", "SRV").getSection(Section.ADDITIONAL))
                .map(Record::rdataToString)
                .contains("10.0.0.1", "fd00:0:0:0:0:0:0:1");
    }

    @ParameterizedTest
    @CsvSource({"-1,512", "0,1232"})
    void a_large_answer_is_truncated_over_udp(int edns, int limit) {
        Message response = dig().with(each -> each.setEDNS(edns)).ask("many.service.corp.test", "A");
        assertThat(response.getHeader().getFlag(Flags.TC)).isTrue();
        assertThat(response.numBytes()).isBetween(limit - 100, limit);
        assertThat(dig().with(each -> each.setTCP(true)).answers("many.service.corp.test", "SRV"))
                .hasSize(100);
    }

    @Test
    void answers_begin_with_different_instances() {
        assertThat(Stream.generate(() ->
                                dig().answers("many.service.corp.test", "A").getFirst())
                        .limit(10)
                        .distinct())
                .hasSizeGreaterThan(1);
    }

    @Test
    void an_instance_with_the_weight_zero_is_never_first() {
        Consul consul = new Consul(cluster, 0);
        consul.register(
                "'Name':'weighted','ID':'w0','Address':'10.2.0.0','Weights':{'Passing':9,'Warning':0},'Check':{'TTL':'1h','Status':'warning'}");
        consul.register("'Name':'weighted','ID':'w1','Address':'10.2.0.1'");
        assertThat(Stream.generate(() -> dig().answers("weighted.service.corp.test", "A"))
                        .limit(20))
                .containsOnly(List.of("10.2.0.1", "10.2.0.0"));
    }

    @Test
    void an_unknown_edns_version_is_refused() throws IOException {
        Message query = Dig.query("corp.test", "SOA");
        query.addRecord(new OPTRecord(1232, 0, 1), Section.ADDITIONAL);
        assertThat(dig().resolver().send(query).getRcode()).isEqualTo(Rcode.BADVERS);
    }

    @Test
    void an_outsider_gets_public_names_but_neither_the_catalog_nor_recursion() {
        Dig outsider = dig().with(each -> each.setLocalAddress(InetAddress.ofLiteral("127.0.1.1")));
        assertThat(outsider.answers("www.example.org", "A")).containsExactly("192.0.2.1");
        assertThat(outsider.ask("web.service.corp.test", "A").getRcode()).isEqualTo(Rcode.REFUSED);
        assertThat(outsider.ask("other.example.com", "A").getRcode()).isEqualTo(Rcode.REFUSED);
    }

    @Test
    void a_flood_from_an_outsider_gets_responses_no_larger_than_its_queries() throws IOException {
        byte[] query = Dig.query("www.example.org", "ANY").toWire();
        try (DatagramSocket socket = socket("127.0.2.1")) {
            List<Message> responses = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                socket.send(new DatagramPacket(query, query.length));
            }
            while (responses.size() < 45) {
                responses.add(receive(socket));
            }
            assertThat(responses)
                    .filteredOn(each -> each.getHeader().getFlag(Flags.TC))
                    .hasSizeGreaterThan(20)
                    .allMatch(each -> each.numBytes() <= query.length);
        }
    }

    @Test
    void each_fuzzed_query_gets_a_response() {
        Seeds.forEach(Seeds.of(1), seed -> {
            SeededRandomness random = new SeededRandomness(seed);
            try (DatagramSocket socket = socket("127.0.0.1")) {
                for (int i = 0; i < 500; i++) {
                    Message query = Dig.query(
                            random.pick(
                                    List.of("_web._tcp.service.corp.test", "1.0.0.10.in-addr.arpa", "www.example.org")),
                            random.pick(List.of("SRV", "PTR", "A")));
                    query.addRecord(
                            new OPTRecord(1232, 0, 0, 0, new ClientSubnetOption(8, InetAddress.ofLiteral("10.0.0.0"))),
                            Section.ADDITIONAL);
                    byte[] packet = query.toWire();
                    IntStream.range(0, 2)
                            .forEach(_ -> packet[3 + random.nextInt(packet.length - 3)] = (byte) random.nextLong());
                    socket.send(new DatagramPacket(
                            packet, random.chance(0.8) ? packet.length : (int) random.between(12, packet.length)));
                    assertThat(receive(socket).getHeader().getID())
                            .isEqualTo(query.getHeader().getID());
                }
            }
        });
    }
}
