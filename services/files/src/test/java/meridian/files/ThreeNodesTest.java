package meridian.files;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import meridian.access.AccessKey;
import meridian.base.Machine;
import meridian.component.Buckets;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Files on three nodes in three regions, through the command line. The bucket "box" has "a/large" and "small". */
@Tag("node")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ThreeNodesTest {
    @AutoClose
    private final TestCluster cluster;

    private final ClusterCommands commands;
    private final Path home;

    ThreeNodesTest(@TempDir Path folder) throws IOException {
        Path masterKey = Files.writeString(folder.resolve("master.key"), "0123456789abcdef".repeat(2));
        cluster = TestCluster.inRegions("eu", "us", "ap")
                .with(ClusterCommands.REQUIRED)
                .with(new FilesComponent())
                .settings("files: {master-key: " + masterKey + "}")
                .start();
        commands = new ClusterCommands(cluster);
        home = cluster.home();
    }

    @BeforeAll
    void upload() {
        byte[] large = new byte[9 << 20];
        new Random(1).nextBytes(large);
        Machine.disk().replace(Map.of(home.resolve("up/a/large"), large, home.resolve("up/small"), new byte[1]));
        commands.done("files mb s3://box");
        commands.done("files sync " + home.resolve("up") + " s3://box");
    }

    @Test
    void a_bucket_without_a_home_is_in_any_region() {
        assertThat(commands.done("files ls")).containsPattern("box +- +any region");
    }

    @Test
    void components_on_all_nodes_may_create_the_system_bucket_at_once() {
        List<CompletableFuture<Void>> creations = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            Buckets buckets = cluster.node(i % 3).services().use(Buckets.class);
            creations.add(CompletableFuture.runAsync(() -> buckets.create(Buckets.SYSTEM), Thread::startVirtualThread));
        }

        creations.forEach(CompletableFuture::join);
        assertThat(cluster.node(0).services().use(Buckets.class).exists(Buckets.SYSTEM))
                .isTrue();
    }

    @Test
    void clients_cannot_reach_the_metadata_space() {
        assertThat(commands.fails("space delete meridian-files --yes")).contains("belong to the nodes");
        assertThat(commands.fails("kv get b/box --space meridian-files")).contains("there is no space");
    }

    @Test
    void objects_survive_the_loss_of_each_disk_in_turn() throws IOException {
        for (int node = 0; node < 3; node++) {
            commands.done("files repair");
            cluster.stop(node);
            Machine.disk().delete(cluster.dataFolder(node).resolve("files"));
            cluster.start();
            commands.done("status --wait 60");
        }
        commands.done("files sync s3://box " + home.resolve("down"));

        assertThat(Files.mismatch(home.resolve("up/a/large"), home.resolve("down/a/large")))
                .isNegative();
    }

    @Test
    void a_sync_skips_unchanged_files() {
        commands.done("files sync s3://box " + home.resolve("again"));

        commands.done("files sync " + home.resolve("again") + " s3://box");

        assertThat(commands.err()).doesNotContain("->");
    }

    @Test
    void a_sync_writes_nothing_outside_its_folder() {
        commands.done("files cp " + home.resolve("up/small") + " s3://box/../outside");

        commands.done("files sync s3://box " + home.resolve("inside"));

        assertThat(home.resolve("inside/small")).exists();
        assertThat(home.resolve("outside")).doesNotExist();
    }

    private S3Client.Response send(int node, String method, String key) {
        URI endpoint = URI.create("http://127.0.0.1:" + cluster.port(node, "files"));
        return new S3Client(endpoint, AccessKey.OPEN, Optional.empty(), Duration.ZERO)
                .send(method, new ObjectName("box", key), Map.of(), Map.of(), S3Client.NO_BODY);
    }

    @Test
    void a_node_at_its_disk_reserve_refuses_small_objects_and_serves_deletes() {
        cluster.setFreeDisk(0, 0.09);
        try {
            assertThat(send(0, "PUT", "tiny").status()).isEqualTo(507);
            assertThat(send(1, "PUT", "tiny").status()).isEqualTo(200);
            assertThat(send(0, "DELETE", "tiny").status()).isEqualTo(204);
            commands.done("kv put the store");
            assertThat(commands.run("status")).containsPattern("disk +failed +n1 +The disk of n1 is full");
        } finally {
            cluster.setFreeDisk(0, 1);
        }
    }

    @Test
    void all_nodes_refuse_uploads_while_one_has_used_half_of_its_reserve() {
        cluster.setFreeDisk(0, 0.04);
        try {
            Await.await(507, () -> send(1, "PUT", "tiny").status());
        } finally {
            cluster.setFreeDisk(0, 1);
            Await.await(200, () -> send(1, "PUT", "tiny").status());
            commands.done("status --wait 60");
            send(1, "DELETE", "tiny");
        }
    }

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class WithAccessControl {
        private static final ObjectName LARGE = new ObjectName("box", "a/large");

        private final URI endpoint = URI.create("http://127.0.0.1:" + cluster.port(2, "files"));
        private final String copy = "files cp " + home.resolve("up/small") + " s3://";

        @BeforeAll
        void enable() {
            commands.enableAccessControl("readwrite box/a/ --prefix --on files", "readwrite full/ --prefix --on files");
        }

        @AfterAll
        void disable() {
            commands.disableAccessControl();
        }

        @Test
        void one_grant_covers_all_buckets() {
            commands.done("role grant clerk read  --prefix --on files --user root");
            try {
                commands.until("files ls s3://box --user anna", "small");
                assertThat(commands.done("role list --user root")).containsPattern("clerk +read +files +\\*");
            } finally {
                commands.done("role revoke clerk  --prefix --on files --user root");
            }
            commands.until("files ls s3://box --user anna", "AccessDenied");
        }

        @Test
        void a_grant_on_an_unknown_kind_is_refused() {
            assertThat(commands.fails("role grant clerk read box --on bucket --user root"))
                    .contains("files, files-create, keys, space:NAME");
        }

        @Test
        void a_user_without_permissions_is_refused_before_the_body_is_read() throws IOException {
            commands.pipe("secret\nsecret\n", "user", "add", "guest", "--user", "root");
            String token = commands.done("token create --for guest --user root").strip();
            S3Client guest = new S3Client(endpoint, AccessKey.OPEN, Optional.empty(), Duration.ZERO).withKeyOf(token);
            for (String request : List.of(
                    "PUT " + guest.url("PUT", new ObjectName("new", ""), Map.of(), Duration.ofHours(1)),
                    "PUT " + guest.url("PUT", new ObjectName("box", ""), Map.of(), Duration.ofHours(1)),
                    "HEAD " + guest.url("HEAD", new ObjectName("box", ""), Map.of(), Duration.ofHours(1)),
                    "HEAD " + guest.url("HEAD", new ObjectName("new", ""), Map.of(), Duration.ofHours(1)),
                    "POST "
                            + guest.url(
                                    "POST", new ObjectName("box", ""), Map.of("delete", ""), Duration.ofHours(1)))) {
                try (Socket socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
                    String head = request.replace(endpoint.toString(), "") + " HTTP/1.1\r\nHost: "
                            + endpoint.getAuthority() + "\r\nContent-Length: 100\r\n\r\n";
                    socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
                    assertThat(socket.getInputStream().readNBytes(12))
                            .asString(StandardCharsets.US_ASCII)
                            .endsWith("403");
                }
            }
        }

        @Test
        void the_default_key_is_refused() {
            assertThat(commands.fails("files ls s3://box")).contains("InvalidAccessKeyId");
        }

        @Test
        void a_user_has_only_the_permissions_of_its_roles() {
            commands.done(copy + "box/a/ --user anna");
            assertThat(commands.done("files ls s3://box/a/ --user anna")).contains("a/large", "a/small");
            for (String line : List.of(
                    copy + "box/",
                    "files ls s3://box",
                    "files cp s3://box/small " + home,
                    "files rm s3://box",
                    "files repair")) {
                assertThat(commands.fails(line + " --user anna")).as(line).contains("AccessDenied");
            }
            for (String line : List.of(
                    "files mb s3://more", "files bucket set box --quota-mib 0", "files bucket delete box --yes")) {
                assertThat(commands.fails(line + " --user anna")).as(line).contains("Permission denied");
            }
            String[] key = commands.done("files key --user anna").split("[= ]", -1);
            S3Client anna = new S3Client(endpoint, new AccessKey(key[2], key[4]), Optional.empty(), Duration.ZERO);
            assertThatThrownBy(() -> anna.call("PUT", new ObjectName("more", ""), Map.of(), S3Client.NO_BODY))
                    .hasMessageContaining("AccessDenied");
            assertThatThrownBy(
                            () -> anna.call("DELETE", new ObjectName("box", ""), Map.of("quota", ""), S3Client.NO_BODY))
                    .hasMessageContaining("AccessDenied");
        }

        @Test
        void a_revoked_key_is_refused() {
            String[] words = commands.done("files key --user anna").split("[= ]", -1);
            S3Client anna = new S3Client(endpoint, new AccessKey(words[2], words[4]), Optional.empty(), Duration.ZERO);
            assertThat(get(anna)).isEqualTo(200);

            commands.done("token revoke " + words[2] + " --user anna");
            // The majority that acknowledged it need not include the node of the endpoint.
            assertThat(cluster.node(2).access().catchUp().join()).isTrue();

            assertThat(get(anna)).isEqualTo(403);
        }

        @Test
        void a_secret_key_cannot_be_derived_from_the_stored_token() {
            String token =
                    commands.done("token create --user anna --name backup").strip();
            S3Client thief = new S3Client(endpoint, AccessKey.of(token), Optional.empty(), Duration.ZERO);

            assertThat(get(thief.withKeyOf(token))).isEqualTo(200);
            assertThatThrownBy(() -> thief.call("GET", LARGE, Map.of(), S3Client.NO_BODY))
                    .hasMessageContaining("SignatureDoesNotMatch");
            assertThatThrownBy(() -> thief.withKeyOf(token.substring(0, token.length() - 8) + "00000000"))
                    .hasMessageContaining("SignatureDoesNotMatch");
        }

        @Test
        void only_root_changes_a_quota_and_other_changes_keep_it() {
            commands.done("files bucket create limited --quota-mib 5 --user root");
            commands.done("role grant clerk admin limited/ --prefix --on files --user root");
            commands.until("files bucket show limited --user anna", "limited +");

            assertThat(commands.fails("files bucket set limited --quota-mib 0 --user anna"))
                    .contains("requires the root role");
            assertThat(commands.pipe(
                            "secret\n{versioning: true}",
                            "files bucket set limited -f - -o yaml --user anna".split(" ")))
                    .contains("versioning: true", "quota-mib: 5");
        }

        @Test
        void a_bucket_over_its_quota_refuses_writes() {
            commands.done("files mb s3://full --user root");
            commands.done("files cp " + home.resolve("up/a/large") + " s3://full/ --user anna");

            commands.done("files bucket set full --quota-mib 1 --user root");

            await(
                    "the usage to be counted",
                    () -> commands.done("files repair --user root") + commands.run(copy + "full/ --user anna"),
                    output -> output.contains("QuotaExceeded"));
        }

        private static int get(S3Client client) {
            return client.send("GET", LARGE, Map.of(), Map.of(), S3Client.NO_BODY)
                    .status();
        }
    }
}
