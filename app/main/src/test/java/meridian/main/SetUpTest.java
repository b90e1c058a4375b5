package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import meridian.backup.BackupComponent;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.cli.certificate.Certificates;
import meridian.command.PasswordSource;
import meridian.component.Component;
import meridian.node.pki.Authorities;
import meridian.node.pki.Authority;
import meridian.node.pki.FirstStart;
import meridian.node.pki.JoinToken;
import meridian.node.pki.KeyFolder;
import meridian.server.Json;
import meridian.server.Tasks;
import meridian.sso.SsoComponent;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code init}, {@code join} and {@code login}. Each machine is a folder and a loopback address; the stage {@code set-up} has real ones. */
@Tag("node")
@Timeout(180)
class SetUpTest {
    private static final List<Component<?>> COMPONENTS = Stream.concat(
                    ClusterCommands.REQUIRED.stream(), Stream.of(new SsoComponent(), new BackupComponent()))
            .toList();

    private final int port = FreePorts.take(3);
    private final Deque<TestCluster> started = new ArrayDeque<>();

    @TempDir
    private Path folder;

    private Host first;
    private String token = "";

    private final class Host {
        final String id;
        final String address;
        final Path home;
        final Path file;
        final Path keys;
        final ClusterCommands root;

        Host(int number) throws IOException {
            id = "n" + number;
            address = "127.0.0." + number;
            home = folder.resolve(id);
            file = Files.createDirectories(home.resolve("data")).resolve("meridian.yaml");
            keys = file.resolveSibling("keys");
            root = new ClusterCommands(home, COMPONENTS)
                    .with("HOME", home.toString())
                    .with(PasswordSource.NEW, "secret");
            Files.writeString(file, """
                    node: {data: state}
                    peer: {listen: "%1$s:%2$d"}
                    client: {listen: "%1$s:%3$d"}
                    metrics: {listen: "%1$s:%4$d"}
                    backup: {to: {url: "%5$s"}, every: 0s}
                    """.formatted(address, port + 1, port, port + 2, folder.resolve("backups")));
        }

        String options() {
            return " --id %s --host %s --config %s".formatted(id, address, file);
        }

        TestCluster start() {
            started.push(TestCluster.open(home, COMPONENTS));
            return started.element();
        }

        X509Certificate certificate(String name) {
            try {
                return Authority.parse(Files.readAllBytes(keys.resolve(name)));
            } catch (IOException | GeneralSecurityException e) {
                throw new AssertionError(e);
            }
        }
    }

    @BeforeEach
    void createFirstMachine() throws IOException {
        first = new Host(1);
    }

    private TestCluster init() {
        token = tokenIn(first.root.done("init --region eu" + first.options()));
        return first.start();
    }

    private static String tokenIn(String output) {
        return output.substring(output.indexOf("meridian join ") + "meridian join ".length())
                .strip();
    }

    private TestCluster join(Host host) {
        host.root.pipe(token + "\n", ("join - --region us" + host.options()).split(" ", -1));
        TestCluster node = host.start();
        first.root.until("member list", host.id + " .* voter");
        return node;
    }

    private ClusterCommands laptop() {
        Path home = folder.resolve("laptop");
        return new ClusterCommands(home, COMPONENTS).with("HOME", home.toString());
    }

    private String login() {
        return "login 127.0.0.1:" + port + " --fingerprint="
                + JoinToken.parse(token).orElseThrow().fingerprint();
    }

    @AfterEach
    void stop() {
        started.forEach(TestCluster::close);
    }

    @Test
    void a_new_cluster_needs_a_login_and_is_encrypted() throws IOException {
        TestCluster node = init();
        first.root.done("kv put card 4111-1111");
        ClusterCommands laptop = laptop();

        assertThat(laptop.fails("login 127.0.0.1:" + port)).contains("Confirm it with --fingerprint");
        assertThat(laptop.fails("login 127.0.0.1:" + port + " --fingerprint=other"))
                .contains("another cluster");
        laptop.done(login());
        assertThat(laptop.done("kv get card")).contains("4111-1111");
        laptop.done("logout");
        assertThat(laptop.fails("kv get card")).contains("log in");
        assertThat(first.root.done("token list")).doesNotContain("meridian login");

        node.stop();
        assertThat(node.filesContaining("4111-1111")).isEmpty();
        assertThat(node.filesContaining("PRIVATE KEY"))
                .map(Path::toString)
                .containsExactlyInAnyOrder("data/keys/node.key", "data/keys/client-root.key");
        assertThat(first.root.fails("init" + first.options())).contains("already configures n1");
    }

    @Test
    void a_single_node_that_has_lost_its_data_does_not_start_an_open_cluster() throws IOException {
        TestCluster node = init();
        node.stop();
        Machine.disk().delete(first.file.resolveSibling("state"));

        assertThatThrownBy(node::start).hasMessageContaining("there is no other node to copy from");
    }

    @Test
    void one_token_joins_several_machines_and_the_first_rejoins_after_losing_its_data() throws IOException {
        TestCluster one = init();
        first.root.done("kv put greeting hello");
        first.root.done("backup now");
        Host second = new Host(2);
        TestCluster two = join(second);
        TestCluster three = join(new Host(3));
        assertThat(second.root.done("kv get greeting")).contains("hello");
        assertThat(second.root.done("audit"))
                .contains("Members/join")
                .doesNotContain(token.substring(token.length() - 20));
        Await.until(
                "n1 has saved the members",
                () -> Bytes.wrap(Machine.disk().read(first.keys.resolve("members.json")))
                        .toUtf8()
                        .contains("n3"));

        List.of(one, two, three).forEach(TestCluster::stop);
        Machine.disk().delete(first.file.resolveSibling("state"));
        assertThat(first.root.fails("backup restore " + folder.resolve("backups") + " --config " + first.file))
                .contains("init --recover");
        // Nothing answers it at first, so without the saved members it would start a second cluster.
        one.startInBackground(0);
        Await.until("n1 has a new data folder", () -> Files.exists(first.file.resolveSibling("state/raft")));
        two.startInBackground(0);
        three.start();
        one.start();

        assertThat(first.root.done("kv get greeting")).contains("hello");
    }

    @Test
    void a_join_needs_a_valid_token_and_a_free_name() throws IOException {
        init();
        Host second = new Host(2);
        JoinToken valid = JoinToken.parse(token).orElseThrow();
        String other = "x".repeat(43);

        assertThat(second.root.fails(
                        "join " + new JoinToken(valid.node(), valid.fingerprint(), other).text() + second.options()))
                .contains("wrong, expired or revoked");
        assertThat(second.root.fails(
                        "join " + new JoinToken(valid.node(), other, valid.secret()).text() + second.options()))
                .contains("another cluster");
        assertThat(second.root.fails("join " + token + second.options().replace("--id n2", "--id n1")))
                .contains("is a member already");
        String brief = tokenIn(first.root.done("member invite --ttl 1s"));
        Await.until(
                "it expires",
                () -> second.root
                        .fails("join " + brief + second.options().replace("--id n2", "--id n1"))
                        .contains("expired"));
        first.root.done("member invite --revoke");
        assertThat(second.root.fails("join " + token + second.options())).contains("wrong, expired or revoked");

        first.root.done("user create anna");
        ClusterCommands laptop = laptop();
        laptop.done(login() + " --user anna");
        assertThat(laptop.fails("member invite")).containsIgnoringCase("denied");
        assertThat(second.keys).doesNotExist();
        assertThat(first.root.done("member list")).doesNotContain("127.0.0.2");
    }

    @Test
    void nodes_whose_certificates_have_expired_renew_them_without_a_leader() throws IOException {
        token = tokenIn(first.root.done("init" + first.options()));
        Authorities.Pem pem = Json.decode(
                        Files.readAllBytes(first.keys.resolve(KeyFolder.FIRST_START)), FirstStart.class)
                .authorities();
        Authorities issuer = pem.parse();
        TestCluster one = first.start();
        Host second = new Host(2);
        TestCluster two = join(second);
        List.of(one, two).forEach(TestCluster::stop);
        Instant longAgo = Authority.now().minus(Duration.ofDays(3 * 365));
        for (Host host : List.of(first, second)) {
            Files.write(
                    host.keys.resolve("node.crt"),
                    Authority.pem(issuer.nodes().renew(host.certificate("node.crt"), Authority.Purpose.NODE, longAgo)));
            Files.write(
                    host.keys.resolve("client-root.crt"),
                    Authority.pem(issuer.clients()
                            .renew(host.certificate("client-root.crt"), Authority.Purpose.CLIENT, longAgo)));
        }
        assertThat(second.root.fails("status")).contains("client-root.crt expired at");

        one.startInBackground(0);
        two.start();
        one.start();

        second.root.until("kv put greeting hello", "OK");
    }

    @Test
    void the_recovery_file_and_a_backup_restore_the_cluster_on_an_empty_machine() throws IOException {
        TestCluster lost = init();
        first.root.done("kv put greeting hello");
        first.root.done("backup now");
        lost.stop();
        Host fresh = new Host(2);

        fresh.root.done(
                "init --recover --recovery-file " + first.home.resolve("meridian-recovery.txt") + fresh.options());
        fresh.root.done("backup restore " + folder.resolve("backups") + " --config " + fresh.file);
        fresh.start();

        assertThat(fresh.certificate("nodes-authority.crt")).isEqualTo(first.certificate("nodes-authority.crt"));
        fresh.root.until("kv get greeting", "hello");
        assertThat(fresh.root.done("member invite"))
                .contains(JoinToken.parse(token).orElseThrow().fingerprint());
    }

    @Test
    void a_cluster_with_certificates_from_a_folder_adopts_the_renewal() throws IOException, GeneralSecurityException {
        Path home = folder.resolve("old");
        ClusterCommands operator = new ClusterCommands(home, COMPONENTS);
        operator.done("cert init --nodes n1");
        operator.done("cert init --data " + folder.resolve("other"));
        Certificates certificates = Certificates.in(home.resolve("data"), Machine.disk());
        Path own = certificates.certificate("n1");
        X509Certificate aging = certificates
                .authorities()
                .nodes()
                .renew(
                        Authority.parse(Files.readAllBytes(own)),
                        Authority.Purpose.NODE,
                        Authority.now().minus(Duration.ofDays(800)));
        Files.write(own, Authority.pem(aging));
        Files.writeString(home.resolve("data/n1.yaml"), """
                node: {id: n1, data: n1}
                peer: {listen: "127.0.0.1:%d", tls: {certificate: certs/n1.crt, key: certs/n1.key, authorities: certs/nodes-authority.crt}}
                client: {listen: "127.0.0.1:%d", tls: {certificate: certs/n1.crt, key: certs/n1.key, authorities: certs/clients-authority.crt}}
                metrics: {listen: "127.0.0.1:%d"}
                """.formatted(port + 1, port, port + 2));
        started.push(TestCluster.open(home, COMPONENTS));
        assertThat(operator.run("status")).contains("more days");

        assertThat(operator.fails("cert adopt " + folder.resolve("other"))).contains("CAs of another cluster");
        operator.done("cert adopt " + home.resolve("data"));

        operator.until("status", "renews its certificates");
        assertThat(operator.run("status")).doesNotContain("more days");
        assertThat(Authority.parse(Files.readAllBytes(own)).getNotAfter()).isAfter(aging.getNotAfter());
    }

    @Test
    @Tag("long")
    void the_authorities_and_the_master_key_are_rotated_while_a_client_writes() throws IOException {
        init();
        Host second = new Host(2);
        TestCluster two = join(second);
        ClusterCommands laptop = laptop();
        laptop.done(login());
        first.root.done("user create anna");
        first.root.done("user grant anna root");
        String old = issue("anna", "old");
        X509Certificate before = first.certificate("nodes-authority.crt");
        assertThat(first.root.fails("cert rotate --finish")).contains("No rotation has begun");

        first.root.done("cert rotate");
        laptop.done("login 127.0.0.1:" + port);
        String fresh = issue("anna", "new");
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Integer> writes = CompletableFuture.supplyAsync(
                () -> {
                    int count = 0;
                    for (ClusterCommands client = remoteClient(); !done.get(); count++) {
                        assertThat(client.run("kv put ledger/" + count + " written" + fresh))
                                .contains("OK");
                    }
                    return count;
                },
                Tasks.VIRTUAL);
        try {
            assertThat(remoteClient().done("kv put greeting hello" + old)).contains("OK");
            second.root.done("cert rotate --finish");
            first.root.done("encryption rotate-all " + folder.resolve("recovery-2.txt"));
        } finally {
            done.set(true);
        }

        assertThat(writes.join()).isPositive();
        assertThat(second.certificate("nodes-authority.crt").getPublicKey()).isNotEqualTo(before.getPublicKey());
        assertThat(Files.readString(second.keys.resolve("nodes-authority.crt"))).containsOnlyOnce("BEGIN");
        remoteClient().fails("kv get greeting" + old.replace("old/nodes", "new/nodes"));
        assertThat(laptop.done("kv get greeting")).contains("hello");
        assertThat(new Host(3).root.fails("join " + token + new Host(3).options()))
                .contains("another cluster");
        two.restart(0);
        assertThat(second.root.done("kv get ledger/ --prefix").lines())
                .filteredOn(line -> line.contains("written"))
                .hasSize(writes.join());
    }

    /** Returns the options with which a command uses the new certificate. */
    private String issue(String user, String name) {
        Path files = folder.resolve(name);
        first.root.done("cert issue " + user + " " + files);
        return " --endpoints 127.0.0.1:%d --cacert %s/nodes-authority.crt --cert %2$s/client.crt --key %2$s/client.key"
                .formatted(port, files);
    }

    private ClusterCommands remoteClient() {
        Path home = folder.resolve("remote-client");
        return new ClusterCommands(home, COMPONENTS).with("HOME", home.toString());
    }

    @Test
    void a_revoked_certificate_is_refused_and_the_user_keeps_the_others() {
        TestCluster node = init();
        first.root.done("user create anna");
        first.root.done("user grant anna root");
        String stolen = issue("anna", "stolen");
        String kept = issue("anna", "kept");
        remoteClient().done("kv put greeting hello" + stolen);
        ClusterCommands laptop = laptop();
        laptop.done(login());
        assertThat(laptop.fails("cert issue root " + folder.resolve("other"))).contains("An API token cannot");
        assertThat(first.root.fails("cert revoke " + first.keys.resolve("node.crt")))
                .contains("of a member");

        first.root.done("cert revoke " + folder.resolve("stolen/client.crt"));

        Await.until("it is refused", () -> remoteClient().exitCode("kv get greeting" + stolen) != 0);
        assertThat(first.root.done("cert list")).containsPattern("anna .* yes").containsPattern("anna .* no");
        node.restart(0);
        remoteClient().fails("user list" + stolen);
        assertThat(remoteClient().done("kv get greeting" + kept)).contains("hello");
    }

    @Test
    void a_new_master_key_reaches_all_nodes_and_the_old_one_no_longer_opens_the_backups() throws IOException {
        init();
        Host second = new Host(2);
        TestCluster two = join(second);
        first.root.done("backup now");
        Path recovery = folder.resolve("recovery-2.txt");

        String verify = "backup verify " + folder.resolve("backups") + " --key-file ";

        second.root.done("encryption rotate-all " + recovery);

        first.root.done(verify + recovery);
        assertThat(second.root.done("encryption rotate-all " + recovery)).contains("no new key");
        assertThat(second.root.fails("encryption rotate-all " + first.home.resolve("meridian-recovery.txt")))
                .contains("has been retired");
        first.root.done("backup now");
        first.root.done(verify + recovery);
        assertThat(first.root.fails(verify + first.home.resolve("meridian-recovery.txt")))
                .contains("Wrong master key");
        two.stop();
        Files.copy(recovery, second.keys.resolve("master.key"), StandardCopyOption.REPLACE_EXISTING);
        two.start();
        second.root.until("kv put greeting hello", "OK");
    }

    @Test
    void doctor_names_a_clone_and_the_folder_that_fills_the_disk() throws IOException {
        TestCluster one = init();
        Host second = new Host(2);
        TestCluster two = join(second);
        two.stop();
        Host clone = new Host(3);
        for (Path file : Machine.disk().walk(second.home.resolve("data"))) {
            Machine.disk().replace(clone.home.resolve(second.home.relativize(file)), Files.readAllBytes(file));
        }
        Files.writeString(clone.file, Files.readString(clone.file).replace("127.0.0.2:", "127.0.0.3:"));
        two.start();

        assertThatThrownBy(clone::start).hasMessageContaining("is a clone");
        first.root.until("doctor", "is a clone of n2");

        Files.write(Files.createDirectories(folder.resolve("backups")).resolve("large"), new byte[200 << 20]);
        one.setFreeDisk(0, 0.05);
        first.root.until("doctor", "largest folders are \\S+/backups \\(200");
    }
}
