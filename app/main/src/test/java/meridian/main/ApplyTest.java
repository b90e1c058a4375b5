package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.autoscale.AutoscaleComponent;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.command.ApiCall;
import meridian.deploy.DeployComponent;
import meridian.edge.GatewayComponent;
import meridian.files.FilesComponent;
import meridian.server.HttpCall;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Application files on three nodes in three regions. The guide's example covers topics, databases and pipelines. */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ApplyTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.inRegions("eu", "us", "ap")
            .with(ClusterCommands.REQUIRED)
            .with(List.of(
                    new FilesComponent(), new GatewayComponent(), new AutoscaleComponent(), new DeployComponent()))
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);

    @BeforeAll
    void awaitRegions() {
        commands.until("region list", "(?s)ap +1 of 1.*eu +1 of 1.*us +1 of 1");
    }

    /** Returns the path of a file whose sections begin in line 4. */
    private String file(String name, String sections) {
        Path file = cluster.home().resolve(name + ".app");
        Machine.disk()
                .replace(
                        file,
                        Bytes.utf8("name: " + name + "\nhome: us\nsurvive: region\n" + sections)
                                .array());
        return file.toString();
    }

    @Test
    void a_file_is_applied_once_and_its_export_matches_the_cluster() {
        String shop = file("shop", """
                spaces: {orders: , carts: {kind: paxos}}
                buckets: {invoices: {versioning: true}, scratch: {home: eu, survive: none}}
                role: {grants: [read files logos/*]}
                """);
        assertThat(commands.done("diff " + shop)).contains("Create space \"orders\"", "+ versioning: true");
        assertThat(commands.done("apply " + shop))
                .contains("Created space \"orders\".", "Created bucket \"invoices\".");
        assertThat(commands.done("space list")).containsPattern("orders +us +region");
        assertThat(commands.done("apply " + shop)).isEqualToIgnoringNewLines("Application \"shop\" is up to date.");

        commands.done("space set orders --read-leases");
        assertThat(commands.done("diff " + shop).lines())
                .containsExactly("Update space \"orders\"", "  - read-leases: true", "  + read-leases: false");
        assertThat(commands.pipe(commands.done("export shop"), "diff", "-")).isEmpty();
        commands.done("apply " + shop);
        assertThat(commands.done("diff " + shop)).isEmpty();
    }

    @Test
    void a_run_that_would_fail_for_want_of_the_owners_secret_is_not_started() throws IOException {
        byte[] request = Json.encode(Map.of("text", "{name: blog, buckets: {drafts: {}}}"));
        String url = "http://127.0.0.1:" + cluster.port(0, "client") + ApiCall.PREFIX + "applications/apply";

        HttpCall.Response response = new HttpCall("POST", url, Duration.ofMinutes(1))
                .body("application/json", request)
                .open(Optional.empty());

        assertThat(response.status()).isEqualTo(403);
        assertThat(Bytes.wrap(response.bytes()).toUtf8()).contains("owner's secret");
        assertThat(commands.done("app list")).doesNotContain("blog");
    }

    @Test
    void a_wrong_file_changes_nothing_and_each_mistake_has_its_line() {
        commands.done("apply " + file("owner", "buckets: {taken: }"));
        String problems = commands.fails("apply " + file("wrong", """
                spaces:
                  valid:
                  other:
                    sharded: perhaps

                    knid: paxos
                  remote: {home: mars}
                buckets:
                  taken: {survive: none}
                  NO:
                gateway:
                  routes:
                    - {answer: {status: 200}}
                    - {service: absent}
                scale:
                  web: {max: 2, process: {command: [sleep, 60]}}
                role: {grants: [read nothing x]}
                """));
        assertThat(problems)
                .contains(
                        "line 7: spaces.other: sharded",
                        "line 9: spaces.other: knid",
                        "line 10: spaces.remote: no node is in mars",
                        "line 12: buckets.taken: belongs to application \"owner\"",
                        "line 12: buckets.taken.survive: is region in the cluster",
                        "line 13: buckets.NO",
                        "line 17: gateway",
                        "line 19: scale.web: process: no node in the region us",
                        "line 20: role");
        assertThat(commands.done("space list")).doesNotContain("valid");
        assertThat(commands.fails("export wrong")).contains("There is no application");
    }

    @Test
    void the_options_place_a_bucket_as_the_file_does() {
        commands.done("files mb s3://spread --home us");
        commands.done("files mb s3://near --home eu --survive none");

        assertThat(commands.done("diff " + file("same", "buckets: {spread: , near: {home: eu, survive: none}}")))
                .doesNotContain("Create bucket", "Update bucket");
        assertThat(commands.fails("files mb s3://zoned --home us --survive zone"))
                .contains("us needs nodes in 3 zones");
    }

    @Test
    void a_misspelled_section_is_an_error() {
        assertThat(commands.fails("apply " + file("typo", "bukets: {photos: }")))
                .contains("line 4", "did you mean buckets?");
    }

    @Test
    void data_is_deleted_only_on_request() {
        commands.done("files mb s3://unrelated");
        String old = file("old", "buckets: {archive: {versioning: true}}");
        commands.done("apply " + old);
        commands.done("files cp " + old + " s3://archive/file");

        assertThat(commands.done("apply " + file("old", ""))).contains("Kept bucket \"archive\"");
        assertThat(commands.done("files ls s3://archive")).contains("file");
        commands.done("apply --delete-data " + old);
        assertThat(commands.done("files ls")).contains("unrelated").doesNotContain("archive");
        assertThat(commands.done("export new --all")).contains("unrelated");
    }

    @Test
    void a_space_cannot_take_the_port_of_a_component() {
        String clash = file("clash", "spaces: {clash: {port: " + cluster.port(0, "files") + "}}");
        assertThat(commands.fails("apply " + clash)).contains("line 4", "is in use");
    }

    @Test
    void an_account_with_permissions_beyond_the_file_is_refused() {
        String wide = file("wide", "");
        List.of("apply " + wide, "role add wider", "user grant app-wide wider").forEach(commands::done);
        assertThat(commands.fails("env --app wide")).contains("has other roles");
        List.of("role delete wider", "role grant app-wide read secret").forEach(commands::done);
        assertThat(commands.fails("diff " + wide)).contains("has grants on keys");
    }

    @Test
    void existing_resources_with_other_settings_are_adopted_only_on_request() {
        commands.done("files mb s3://half");
        commands.done("role add app-half");
        String half = file("half", "buckets: {half: {versioning: true}}");
        assertThat(commands.fails("apply " + half)).contains("bucket \"half\" with other settings");
        assertThat(commands.done("apply --overwrite " + half)).contains("Updated bucket", "Created role");
        assertThat(commands.done("diff " + half)).isEmpty();
    }

    @Test
    void the_gateway_serves_the_routes_of_all_applications() {
        int port = FreePorts.take(1);
        String listener = "listeners: {web: {address: '127.0.0.1:" + port + "', reuse-port: true}}";
        commands.done("apply "
                + file(
                        "first",
                        "gateway: {" + listener + ", routes: [{match: {path: /first}, answer: {status: 201}}]}"));
        assertThat(commands.fails("apply " + file("second", "gateway: {" + listener + "}")))
                .contains("already has a listener web");
        commands.done("apply " + file("second", "gateway: {routes: [{answer: {status: 202}}]}"));
        commands.until("status", "edge +ready");
        await(202, () -> Http.get(port, "/other").statusCode());
        assertThat(Http.get(port, "/first").statusCode()).isEqualTo(201);

        commands.done("apply " + file("second", ""));
        await(404, () -> Http.get(port, "/other").statusCode());

        // The routes of another application do not keep those of the only listener's application alive.
        commands.done("apply " + file("second", "gateway: {routes: [{answer: {status: 202}}]}"));
        commands.done("apply " + file("first", ""));
        await(true, () -> catchThrowable(() -> Http.get(port, "/first")) != null);
        commands.done("apply " + file("second", ""));
    }

    @Test
    void the_ports_of_nodes_that_share_a_host_are_checked() {
        assertThat(commands.fails(
                        "apply " + file("offset", "gateway: {listeners: {last: {address: '127.0.0.1:65535'}}}")))
                .containsPattern("line 4: .*for the node with offset");
    }

    @Test
    void only_root_applies_and_the_token_has_only_the_permissions_of_its_application() throws IOException {
        String vault = file("vault", "spaces: {vault: }\nbuckets: {vault: }");
        commands.enableAccessControl();
        try {
            for (String command : List.of("apply " + vault, "export vault", "env --app vault")) {
                assertThat(commands.fails(command + " --user anna")).contains("Permission denied");
            }
            assertThat(commands.fails("apply --user root " + file("typo", """
                    scale:
                      a: {max: 1, process: {command: a, account: app-typo}}
                      b: {max: 1, process: {command: b, account: app-tpyo}}
                    """)))
                    .containsPattern("line 6: .*there is no user app-tpyo")
                    .doesNotContain("no user app-typo");
            commands.done("apply --user root " + vault);
            String token = Json.read(commands.done("env --app vault --output json --user root"))
                    .path("MERIDIAN_TOKEN")
                    .asText();
            assertThat(put("vault", token)).isEqualTo(200);
            assertThat(put("default", token)).isEqualTo(403);

            commands.done(
                    "apply --user root " + file("vault", "spaces: {vault: }\nrole: {grants: ['read space:vault *']}"));
            assertThat(put("vault", token)).isEqualTo(403);
        } finally {
            commands.disableAccessControl();
        }
    }

    private int put(String space, String token) {
        return Http.post(
                        cluster.port(0, "client"),
                        "/v3/kv/put",
                        "{\"key\": \"aw==\"}",
                        "meridian-space",
                        space,
                        "Authorization",
                        token)
                .statusCode();
    }

    @Test
    void the_schema_has_the_section_of_each_component() throws IOException {
        assertThat(Json.read(commands.done("export --schema"))
                        .at("/properties/buckets/additionalProperties/properties")
                        .fieldNames())
                .toIterable()
                .containsExactly(
                        "home",
                        "survive",
                        "residency",
                        "residency-strict",
                        "residency-exports",
                        "versioning",
                        "quota-mib");
    }

    @Test
    void a_run_whose_node_has_stopped_is_reported_and_can_be_continued_on_another() {
        String many = file(
                "many",
                IntStream.range(0, 60)
                        .mapToObj(i -> "many-" + i + ": ")
                        .collect(Collectors.joining(", ", "buckets: {", "}")));
        commands.done("apply --no-wait -f " + many + " --endpoints 127.0.0.1:" + cluster.port(2, "client"));

        cluster.restart(2);

        commands.until("app progress many", "n3 +failed");
        commands.done("apply " + many);
        assertThat(commands.done("diff " + many)).isEmpty();
    }
}
