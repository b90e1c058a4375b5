package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import meridian.terminal.ClusterCommands;
import meridian.terminal.Terminal;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An encrypted cluster with mutual TLS. Each machine is a folder and a loopback address. */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JoinTest {
    private static final String MASTER_KEY = "5a".repeat(32);

    private final int port = FreePorts.take(3);
    private Path home;
    private Path template;
    private ClusterCommands operator;
    private TestCluster cluster;

    private record Invited(String join, Future<Integer> exitCode) {}

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        home = folder;
        operator = new ClusterCommands(home, Components.ALL);
        operator.done("cert init --nodes n1");
        Files.writeString(home.resolve("master.key"), MASTER_KEY);
        template = Files.writeString(home.resolve("data/n1.yaml"), """
                node: {id: n1, region: eu, zone: n1, data: n1}
                peer:
                  listen: 127.0.0.1:%d
                  tls: {certificate: certs/n1.crt, key: certs/n1.key, authorities: certs/nodes-authority.crt}
                client:
                  listen: 127.0.0.1:%d
                  tls: {certificate: certs/n1.crt, key: certs/n1.key, authorities: certs/clients-authority.crt}
                metrics: {listen: "127.0.0.1:%d"}
                encryption: {key-file: %s/master.key, keyring: %s/keyring}
                """.formatted(port + 1, port, port + 2, home, home));
        operator.done("encryption init --config " + template);
        cluster = TestCluster.open(home, ClusterCommands.REQUIRED);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private String inviteLine(String arguments, Path from) {
        return "member invite %s --address 127.0.0.1:0 --pki %s/data --template %s".formatted(arguments, home, from);
    }

    private Invited invite(String arguments, Path from, Path target) {
        Terminal terminal = new Terminal(Components.ALL);
        FutureTask<Integer> exitCode = new FutureTask<>(
                () -> terminal.execute(home, inviteLine(arguments, from).split(" ", -1)));
        Thread.startVirtualThread(exitCode);
        String printed = Await.await("the token", terminal::out, out -> out.endsWith("\n") || exitCode.isDone());
        assertThat(printed).as(terminal.err()).startsWith("meridian join ");
        return new Invited(printed.strip().replaceFirst("meridian ", "") + " --config " + target, exitCode);
    }

    @Test
    void a_node_joins_with_a_token_that_works_once(@TempDir Path machine) throws Exception {
        Path file = machine.resolve("data/n2.yaml");
        operator.done("kv put greeting hello");
        Invited invited = invite("n2 --hosts 127.0.0.2 --region us --zone us-1", template, file);
        operator.done(invited.join());
        assertThat(invited.exitCode().get()).isZero();
        assertThat(operator.fails(invited.join() + ".second")).contains("used or expired");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file.resolveSibling("n2.key"))))
                .isEqualTo("rw-------");
        assertThat(machine.resolve("data").toFile().list())
                .containsExactlyInAnyOrder(
                        "n2.yaml", "n2.key", "n2.crt", "nodes-authority.crt", "clients-authority.crt");
        assertThat(file).content().contains("region: \"us\"", "zone: \"us-1\"").doesNotContain(MASTER_KEY);

        try (TestCluster joined = TestCluster.open(machine, ClusterCommands.REQUIRED)) {
            operator.until(
                    "member list", "n2 .* voter +https://127.0.0.2:%d +https://127.0.0.2:%d".formatted(port + 1, port));
            String root = " --cacert %1$s/nodes-authority.crt --cert %1$s/client-root.crt --key %1$s/client-root.key"
                    .formatted(home.resolve("data/certs"));
            assertThat(operator.done("kv get greeting --endpoints 127.0.0.2:" + port + root))
                    .contains("hello");
            joined.remove(0, () -> operator.done("member remove n2 --now"));
        }
    }

    @Test
    void missing_keys_are_named_and_the_token_stays_valid(@TempDir Path machine) throws Exception {
        Path copy = Files.writeString(
                home.resolve("copy.yaml"),
                Files.readString(template).replace(home.toString(), machine.toString()) + """
                time: {key-file: ntp.keys}
                files: {listen: "0.0.0.0:9000", tls: {certificate: certs/n1.crt, key: certs/n1.key}, master-key: s3.key}
                """);
        Invited invited = invite("n3", copy, machine.resolve("node.yaml"));
        List<String> needed = List.of("master.key", "keyring", "ntp.keys", "s3.key");
        assertThat(operator.fails(invited.join())).contains(needed);
        assertThat(machine).isEmptyDirectory();
        assertThat(operator.done("member list")).doesNotContain("n3:");

        for (String name : needed) {
            Files.createFile(machine.resolve(name));
        }
        operator.done(invited.join());
        operator.done("member remove n3:" + (port + 1));
    }

    @Test
    void an_interrupted_join_is_repeated_with_a_new_token(@TempDir Path machine) throws Exception {
        Path file = machine.resolve("node.yaml");
        Path obstacle = Files.createDirectory(machine.resolve("n4.crt"));
        assertThat(operator.fails(invite("n4", template, file).join())).contains("n4.crt");
        assertThat(file).doesNotExist();
        assertThat(operator.done("member list")).contains("n4:");

        Files.delete(obstacle);
        operator.done(invite("n4", template, file).join());
        assertThat(file).content().contains("region: \"eu\"", "zone: \"n4\"");
        assertThat(operator.done("member list")).containsOnlyOnce("n4:");
        operator.done("member remove n4:" + (port + 1));
    }

    @Test
    void only_an_unused_configuration_is_replaced(@TempDir Path machine) throws Exception {
        Path file = Files.copy(template, machine.resolve("node.yaml"));
        Invited invited = invite("n5", template, file);
        assertThat(operator.fails(invited.join())).contains("already configures n1");

        Files.writeString(file, "node: {data: earlier}");
        for (String data : List.of("earlier", "n1")) {
            Path store = Files.createDirectories(machine.resolve(data).resolve("store"));
            assertThat(operator.fails(invited.join())).contains(data + " is not empty");
            Files.delete(store);
        }
        operator.done(invited.join());
        assertThat(machine.resolve("node.yaml.old")).hasContent("node: {data: earlier}");
        operator.done("member remove n5:" + (port + 1));
    }

    @Test
    void an_expired_invitation_adds_no_member() {
        assertThat(operator.fails(inviteLine("n6 --ttl 0s", template))).contains("the token expired");
        assertThat(operator.done("member list")).doesNotContain("n6:");
    }

    @Test
    void the_name_or_address_of_a_member_is_refused() {
        assertThat(operator.fails(inviteLine("n1", template))).contains("n1 is a member already");
        assertThat(operator.fails(inviteLine("n7 --hosts 127.0.0.1", template))).contains("Another member has");
    }

    @Test
    void the_authority_of_another_cluster_is_refused(@TempDir Path other) {
        operator.done("cert init --data " + other);
        assertThat(operator.fails("member invite n8 --pki " + other + " --template " + template))
                .contains("correct --pki");
    }
}
