package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.net.SocketFactory;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.cache.cli.RespClient;
import meridian.cli.local.ClusterPlan;
import meridian.cluster.ResourceType;
import meridian.component.StoredTexts;
import meridian.store.Outbox;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class ResidencyTest {
    private static final int US = 1;
    private static final String IN_EU = " --residency eu --survive none";
    private static final String MARKER = "q7zk3vx9w2jh";

    @TempDir
    Path folder = Path.of("");

    private static TestCluster start(String settings) {
        return TestCluster.inRegions("eu", "us")
                .with(Components.ALL)
                .settings(settings)
                .start();
    }

    private static String inUs(TestCluster cluster) {
        return " --endpoints 127.0.0.1:" + cluster.port(US, "client");
    }

    private Path file(String text) {
        Machine.disk().replace(folder.resolve("file"), Bytes.utf8(text).array());
        return folder.resolve("file");
    }

    /** Stops the cluster, so that its memory is flushed and no file changes. */
    private static void assertOnlyInEu(TestCluster cluster) {
        cluster.stop();
        assertThat(cluster.filesContaining(MARKER))
                .isNotEmpty()
                .noneMatch(file -> cluster.home().resolve(file).startsWith(cluster.dataFolder(US)));
    }

    private static void awaitCompliance(ClusterCommands commands) {
        commands.done("region residency --wait 240");
    }

    @Test
    void another_region_forwards_without_storing_or_refuses_if_the_residency_is_strict() {
        try (TestCluster cluster = start("{audit: {writes: true}, cache: {persistence: always}}")) {
            ClusterCommands commands = new ClusterCommands(cluster);
            String application =
                    "name: shop\nsurvive: none\nresidency: [eu]\nspaces: {orders: {}, carts: {kind: paxos}}\n";
            commands.done("apply " + file(application) + inUs(cluster));
            for (String write : List.of("kv put --space orders ", "kv put --space carts ", "cache set shop:")) {
                commands.done(write + MARKER + " " + MARKER + inUs(cluster));
            }
            assertThat(commands.done("cache get shop:" + MARKER)).contains(MARKER);
            assertThat(commands.done("diff " + file(commands.done("export shop"))))
                    .doesNotContain("Update");
            awaitCompliance(commands);
            assertThat(commands.done("region residency")).containsPattern("spaces/orders +eu +eu +yes");

            commands.done("apply " + file(application + "residency-strict: true"));

            assertThat(commands.fails("kv get --space orders a" + inUs(cluster)))
                    .contains("is strict: use a node in eu");
            assertThat(commands.fails("cache get shop:a" + inUs(cluster))).contains("is strict: use a node in eu");
            commands.done("cache set other a" + inUs(cluster));
            try (RespClient client =
                    new RespClient(SocketFactory.getDefault(), new Address("127.0.0.1", cluster.port(US, "cache")))) {
                for (String line :
                        List.of("dbsize", "flushall", "keys s*", "keys shop:a", "scan 0", "scan 0 count 9 MATCH *a")) {
                    assertThat(client.request(line.split(" ")))
                            .as(line)
                            .asString()
                            .startsWith("-NOPERM");
                }
                assertThat(client.request("keys", "o*")).isEqualTo(List.of("$other"));
                assertThat(client.request("scan", "0", "match", "o*")).isEqualTo(List.of("$0", List.of("$other")));
            }

            assertOnlyInEu(cluster);
        }
    }

    @Test
    void a_residency_does_not_open_a_private_cache_to_other_clients() {
        try (TestCluster cluster = start("cache: {persistence: always}")) {
            ClusterCommands commands = new ClusterCommands(cluster);
            String application = "name: shop\nsurvive: none\nresidency: [eu]\ncache:\n";
            commands.done("apply " + file(application));
            Address address = new Address("127.0.0.1", cluster.port(US, "cache"));
            try (RespClient own = new RespClient(SocketFactory.getDefault(), address);
                    RespClient other = new RespClient(SocketFactory.getDefault(), address)) {
                own.request("auth", "app-shop", "no-password");
                assertThat(own.request("set", "session", MARKER)).isEqualTo("+OK");

                assertThat(other.request("keys", "*")).isEqualTo(List.of());
                assertThat(other.request("flushall")).isEqualTo("+OK");
                assertThat(other.request("set", "shop:a", MARKER)).asString().contains("belongs to the private cache");
                assertThat(own.request("get", "session")).isEqualTo("$" + MARKER);

                commands.done("apply " + file(application + "residency-strict: true"));

                assertThatThrownBy(own::read).hasMessageContaining("the connection was closed");
            }
            assertOnlyInEu(cluster);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void the_arguments_of_a_run_stay_in_its_regions_and_are_deleted_with_the_application() {
        try (TestCluster cluster = start("autoscale: {process: {enabled: true}}")) {
            ClusterCommands commands = new ClusterCommands(cluster);
            StoredTexts texts = new StoredTexts(cluster.node(0), ResourceType.APPLICATION.id("shop"));
            commands.done(
                    "apply " + file("{name: shop, survive: none, residency: eu, jobs: {report: {command: [id]}}}"));

            assertThat(commands.done("app run shop report" + inUs(cluster) + " -- echo " + MARKER))
                    .contains(MARKER);

            assertThat(texts.names()).hasSize(1);
            commands.done("app delete shop --yes");
            assertThat(texts.names()).isEmpty();
            assertOnlyInEu(cluster);
        }
    }

    @Test
    void what_cannot_be_satisfied_is_refused_with_the_reason() {
        try (TestCluster cluster = start("cache: {durable: ['locks:']}")) {
            ClusterCommands commands = new ClusterCommands(cluster);
            String header = "name: shop\nsurvive: none\nresidency: [eu]\n";
            commands.done("apply " + file(header + "spaces: {orders: {}}"));

            assertThat(commands.fails("space create a --residency eu --survive region"))
                    .contains("its residency allows only eu");
            assertThat(commands.fails("space create a --home us" + IN_EU)).contains("home us is not in its residency");
            assertThat(commands.fails("space create a --residency mars" + IN_EU))
                    .contains("no node is in mars");
            assertThat(commands.fails("space move orders --home us")).contains("not in its residency");
            assertThat(commands.fails("kv put --space orders "
                            + Outbox.key("public", "1", Optional.empty()).toUtf8() + " a"))
                    .contains("residency-exports");
            assertThat(commands.fails("space set orders --residency anywhere"))
                    .contains("within that of its application");
            assertThat(commands.fails("apply " + file("name: shop\nresidency: []")))
                    .contains("at least one region");
            Map.of(
                            "name: shop\n",
                            "residency: anywhere",
                            header + "spaces: {a: {residency: [eu, us]}}",
                            "within that of the application",
                            header + "spaces: {orders: {}}\nchange-feeds: {public@orders: {from-keys: a}}",
                            "topics/public is not restricted",
                            header + "services: {web: {command: [a], regions: [us]}}",
                            "us is not in the application's residency",
                            header.replace("shop", "locks"),
                            "cache.durable")
                    .forEach((text, reason) ->
                            assertThat(commands.fails("apply " + file(text))).contains(reason));
            assertThat(
                            commands.run(
                                    "diff "
                                            + file(
                                                    header
                                                            + "spaces: {orders: {residency-exports: [topics/public]}}\nchange-feeds: {public@orders: {from-keys: a}}")))
                    .contains("Create change feed");
        }
    }

    @Test
    @Tag("long")
    void adding_a_residency_moves_the_content_and_erases_the_other_copies() {
        try (TestCluster cluster = start("cache: {persistence: always}")) {
            ClusterCommands commands = new ClusterCommands(cluster);
            String application =
                    "name: shop\nsurvive: none\nspaces: {orders: {}, carts: {kind: paxos}}\nbuckets: {invoices: {}}\n";
            commands.done("apply " + file(application + "home: us"));
            commands.done("files mb s3://other");
            write(commands);
            commands.done("files cp " + file("x".repeat(1 << 20)) + " s3://other/kept");
            // The restart writes the rows into table files, which the shards then inherit.
            cluster.restart(US);
            commands.done("status --wait 120");

            commands.done("apply " + file(application + "home: eu\nresidency: eu"));

            assertThat(commands.run("region residency")).contains("no: still stored on n2");
            awaitCompliance(commands);
            assertReadable(commands, inUs(cluster));
            commands.done("files cp s3://other/kept " + folder.resolve("kept"));
            assertOnlyInEu(cluster);
        }
    }

    @Test
    @Tag("long")
    void the_caches_of_disjoint_residencies_keep_their_keys_and_fail_separately() {
        try (TestCluster cluster = TestCluster.inRegions("eu", "us", "eu")
                .with(Components.ALL)
                .settings("cache: {memory: 16MiB}")
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            Function<String, Object> redis = line -> {
                try (RespClient client = new RespClient(
                        SocketFactory.getDefault(), new Address("127.0.0.1", cluster.port(0, "cache")))) {
                    return client.request(line.split(";"));
                }
            };
            commands.done("cache set usa:a 1");
            assertThat(redis.apply("EVAL;for i = 1, 10000 do redis.call('SET', 'shop:' .. i, ARGV[1]) end return 1;0;"
                            + "x".repeat(1000)))
                    .isEqualTo(":1");

            commands.done("apply " + file("{name: usa, survive: none, residency: us}"));
            commands.done("apply " + file("{name: shop, survive: none, residency: eu}"));
            awaitCompliance(commands);
            assertThat(redis.apply("DBSIZE")).isEqualTo(":10001");

            cluster.kill(US);
            commands.until("doctor", "cache keys of 1 application are unavailable");
            commands.until("region residency", "applications/shop .*unknown: n2 could not be checked");
            Await.await(0, () -> commands.exitCode("cache set other 1"));
            assertThat(redis.apply("GET;usa:a").toString()).startsWith("-CLUSTERDOWN");
            assertThat(redis.apply("STRLEN;shop:1")).isEqualTo(":1000");
            assertThat(redis.apply("SCRIPT;LOAD;return 1").toString()).startsWith("$");
        }
    }

    private void write(ClusterCommands commands) {
        for (String write : List.of("kv put --space orders ", "kv put --space carts ", "cache set shop:")) {
            commands.done(write + "a " + MARKER);
        }
        for (int times : List.of(1, 100, 10_000)) {
            commands.done("files cp " + file(MARKER.repeat(times)) + " s3://invoices/" + MARKER + times);
        }
    }

    private void assertReadable(ClusterCommands commands, String node) {
        for (String read : List.of("kv get --space orders a", "kv get --space carts a", "cache get shop:a")) {
            assertThat(commands.done(read + node)).contains(MARKER);
        }
        for (int times : List.of(1, 100, 10_000)) {
            commands.done("files cp s3://invoices/" + MARKER + times + " " + folder.resolve("copy") + node);
            assertThat(folder.resolve("copy")).hasContent(MARKER.repeat(times));
        }
    }

    @Test
    @Tag("long")
    void a_restored_cluster_and_a_restored_copy_keep_the_residency() {
        Path home = folder.resolve("home");
        String settings = "cache: {persistence: always}\nbackup: {every: 0s, to: {url: %s}, regions: {eu: {url: %s}}}"
                .formatted(folder.resolve("main"), folder.resolve("eu"));
        try (TestCluster cluster = start(settings)) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done(
                    "apply "
                            + file(
                                    "name: shop\nsurvive: none\nresidency: eu\nspaces: {orders: {}, carts: {kind: paxos}}\nbuckets: {invoices: {}}"));
            write(commands);
            commands.run("backup now");
            assertThat(commands.run("backup show " + folder.resolve("main")) + commands.err())
                    .contains("no usable destination in eu");
            Machine.disk().createFolders(folder.resolve("eu"));
            commands.done("backup now" + inUs(cluster));
            commands.done("backup restore-item bucket invoices --as copy" + inUs(cluster));
            assertThat(commands.run("region residency")).containsPattern("buckets/copy +eu +eu +yes");
            assertOnlyInEu(cluster);
        }
        new ClusterCommands(home, Components.ALL)
                .done("backup restore " + folder.resolve("main") + " --regions eu,us --config " + file(settings)
                        + " --base-port " + FreePorts.take(ClusterPlan.PORT_SPAN));
        try (TestCluster cluster = TestCluster.open(home, Components.ALL)) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("status --wait 180");
            assertReadable(commands, inUs(cluster));
            assertOnlyInEu(cluster);
        }
    }
}
