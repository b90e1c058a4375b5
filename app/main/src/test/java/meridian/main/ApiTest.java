package meridian.main;

import static java.util.Map.entry;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.access.AccessKey;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.command.ApiCall;
import meridian.command.PasswordSource;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.server.HttpCall;
import meridian.server.Json;
import meridian.server.Tasks;
import meridian.terminal.ClusterCommands;
import meridian.terminal.Terminal;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The administration API of one node with all components and access control. The user anna has a role without grants. */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ApiTest {
    private static final Path DOCUMENT = Path.of("../../docs/openapi.json");
    private static final String SECRET = "hush";

    /** These need no login, because they obtain one, or only use files or processes of this machine, or its nodes' public status. */
    private static final String LOCAL = "up|status|doctor|env|access secret|context set|login|logout";

    /** These need a Redis server or psql. */
    private static final String OTHER_PROGRAMS = "cache import|sql shell";

    /** The arguments of the commands that check them before they connect. */
    private static final Map<String, String> ARGUMENTS = Map.ofEntries(
            entry("(apply|diff|(flow|scale) (check|preview|run|apply))", " HOME/file.yaml"),
            entry("flow package", " HOME/file.yaml --to s3://xyz/x.jar"),
            entry("(?!(cache|zk|secret|member) set).* set", " x -f HOME/file.yaml"),
            entry("export|query", " x"),
            entry("cert issue", " x HOME/certificate"),
            entry("encryption rotate-all", " HOME/recovery.txt"),
            entry("cert revoke", " " + "0".repeat(32)),
            entry("model (show|compare|delete)", " x"),
            entry("model import", " x s3://x/x"),
            entry("files (mb|delete)", " s3://xyz"),
            entry("files share", " s3://xyz/x"),
            entry("files (cp|sync)", " s3://xyz/x HOME/x"),
            entry("elect", " x x"),
            entry("cert adopt", " HOME/pki"),
            entry("zk recover", " n1 --accept-data-loss"));

    @AutoClose
    private final TestCluster cluster =
            TestCluster.inRegions("eu").with(Components.ALL).start();

    private final ClusterCommands commands = new ClusterCommands(cluster);
    private String root = "";
    private String anna = "";

    @BeforeAll
    void createResourcesWithSecretNames() {
        commands.pipe("""
                name: hush-shop
                home: eu
                survive: none
                spaces: {hush-space: }
                buckets: {hush-bucket: }
                gateway: {listeners: {site: {address: "127.0.0.1:0"}}, routes: {answer: {status: 200}}}
                """, "apply", "-f", "-");
        commands.done("query saved set hush-query select");
        commands.done("query dashboard set hush-board hush-query");
        commands.done("role create hush-role");
        commands.done("user create hush-user");
        commands.done("token create --for hush-user --name hush-token");
        commands.done("flow connection create hush http://hush.example");
        commands.enableAccessControl();
        root = commands.done("token create --user root").strip();
        anna = commands.done("token create --user anna").strip();
    }

    private record Response(int status, JsonNode body) {}

    /** @param headers names and values, alternating */
    private Response send(String token, String route, String body, String... headers) {
        String[] parts = route.split(" ", 2);
        HttpCall call = new HttpCall(
                        parts[0],
                        "http://127.0.0.1:" + cluster.port(0, "client") + ApiCall.PREFIX + parts[1],
                        Duration.ofMinutes(1))
                .bearer(Optional.of(token).filter(text -> !text.isEmpty()));
        for (int i = 0; i < headers.length; i += 2) {
            call.header(headers[i], headers[i + 1]);
        }
        try {
            byte[] json = Bytes.utf8(body.replace('\'', '"')).array();
            HttpCall.Response response =
                    (parts[0].equals("GET") ? call : call.body("application/json", json)).open(Optional.empty());
            return new Response(response.status(), Json.read(response.bytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all routes of the node, with this name in their paths. */
    private List<String> routes(String name) {
        List<String> routes = new ArrayList<>();
        send(root, "GET openapi.json", "")
                .body
                .path("paths")
                .forEachEntry((path, methods) -> methods.fieldNames()
                        .forEachRemaining(method -> routes.add(method.toUpperCase(Locale.ROOT) + " "
                                + path.substring(ApiCall.PREFIX.length()).replace(ApiCall.NAME, name))));
        assertThat(routes).hasSizeGreaterThan(90);
        return routes;
    }

    @Test
    void the_committed_document_is_the_one_that_the_node_serves() throws IOException {
        JsonNode served = send(root, "GET openapi.json", "").body;
        if (Boolean.getBoolean("meridian.update")) {
            Files.writeString(DOCUMENT, served.toPrettyString().replace("\" : ", "\": ") + "\n");
        }

        assertThat(served.equals(Json.read(Files.readString(DOCUMENT))))
                .as("run ./meridian test ApiTest -Dmeridian.update=true, and commit the result")
                .isTrue();
        assertThat(served.findValuesAsText("operationId")).doesNotHaveDuplicates();
    }

    @Test
    void every_endpoint_needs_a_login_except_those_that_give_one() {
        assertThat(routes("x"))
                .filteredOn(ApiCall::isPublic)
                .containsExactly(
                        "GET login/authority",
                        "POST login/authorize",
                        "POST login/code",
                        "POST login/device",
                        "POST login/device-poll",
                        "POST login/end",
                        "POST login/exchange",
                        "POST login/join",
                        "POST login/join/settings",
                        "GET login/providers");
        assertThat(routes("hush-space"))
                .filteredOn(route -> !ApiCall.isPublic(route))
                .allSatisfy(route -> {
                    assertThat(send("", route, "{}").status).as(route).isEqualTo(401);
                    assertThat(send("wrong", route, "{}").status).as(route).isEqualTo(401);
                });
    }

    @Test
    void a_user_without_grants_sees_no_names_and_changes_nothing() {
        assertThat(routes("x")).allSatisfy(route -> {
            Response response = send(anna, route, "{}");
            assertThat(response.body.toString()).as(route).doesNotContain(SECRET);
            // A user has no job to poll or to cancel.
            if (!route.startsWith("GET") && !ApiCall.isPublic(route) && !route.startsWith("POST queries/x/")) {
                assertThat(response.status).as(route).isEqualTo(403);
            }
        });
        assertThat(Http.get(cluster.port(0, "metrics"), "/status").body())
                .contains("spaces")
                .doesNotContain(SECRET);
        assertThat(send(root, "GET spaces", "").body.toString()).contains(SECRET);
    }

    @Test
    void each_protocol_names_all_its_variables_that_have_a_credential() {
        String key = AccessKey.of(anna).secret();
        List<String> found = new ArrayList<>();
        for (Component<?> component : Components.ALL) {
            component.protocol().ifPresent(protocol -> {
                Map<String, String> variables = protocol.environment(new ClientProtocol.Target(
                        List.of(new Address("127.0.0.1", cluster.port(0, component.name()))),
                        Optional.empty(),
                        Optional.of(new ClientProtocol.Login("anna", anna))));
                variables.values().removeIf(value -> !value.contains(anna) && !value.contains(key));
                assertThat(variables.keySet()).allMatch(protocol.credentialVariables()::contains);
                found.addAll(variables.keySet());
            });
        }
        assertThat(found).contains("REDIS_URL", "PGPASSWORD", "AWS_SECRET_ACCESS_KEY");
    }

    @Test
    void a_refusal_does_not_tell_whether_the_resource_exists() {
        assertThat(List.of("spaces/hush-space", "buckets/hush-bucket", "routes/hush-shop"))
                .allSatisfy(path -> {
                    assertThat(send(anna, "GET " + path, "").status).isEqualTo(403);
                    assertThat(send(anna, "GET " + path + "2", "").status).isEqualTo(403);
                });
    }

    @Test
    void every_list_needs_a_login_hides_names_and_has_three_formats() throws IOException {
        // These read files or znodes, or are clients of other protocols.
        Set<String> others = Set.of("context", "backup", "zk", "files", "service");
        List<String> lists = MainTest.commands(new Terminal(Components.ALL).commandLine(cluster.home())).stream()
                .filter(command -> command.getCommandName().equals("list")
                        && !others.contains(command.getParent().getCommandName()))
                .map(command -> command.getCommandSpec().qualifiedName().replaceFirst("meridian ", ""))
                .toList();

        assertThat(lists).hasSizeGreaterThan(20);
        for (String list : lists) {
            assertThat(commands.fails(list)).as(list).contains("log in with --user");
            assertThat(commands.run(list + " --user anna")).as(list).doesNotContain(SECRET);
            // For root, these two would start Kafka.
            String line = list + " --user " + (list.matches("kafka (topic|queue) list") ? "anna" : "root");
            JsonNode json = Json.read(commands.done(line + " -o json"));
            assertThat(json.isContainerNode()).as(list).isTrue();
            assertThat(Json.tree(new Yaml().<Object>load(commands.done(line + " -o yaml")))
                            .size())
                    .as(list)
                    .isEqualTo(json.size());
        }
    }

    /** Returns a line for each command that connects to a cluster, with a value for each argument that it requires. */
    private List<String> remoteCommands() {
        return MainTest.commands(new Terminal(Components.ALL).commandLine(cluster.home())).stream()
                .map(CommandLine::getCommandSpec)
                .filter(command -> command.findOption("--user") != null
                        && !command.qualifiedName().matches("meridian (" + LOCAL + "|" + OTHER_PROGRAMS + ")"))
                .map(command -> {
                    String name = command.qualifiedName().replaceFirst("meridian ", "");
                    String required = command.args().stream()
                            .filter(ArgSpec::required)
                            .map(argument ->
                                    (argument instanceof OptionSpec option ? " " + option.longestName() : "") + " "
                                            + (argument.type().isEnum()
                                                    ? argument.completionCandidates()
                                                            .iterator()
                                                            .next()
                                                    : "1"))
                            .collect(Collectors.joining());
                    return name
                            + ARGUMENTS.entrySet().stream()
                                    .filter(each -> name.matches(each.getKey()))
                                    .map(Map.Entry::getValue)
                                    .findAny()
                                    .orElse(required)
                                    .replace("HOME", cluster.home().toString())
                            + (command.findOption("--yes") == null ? "" : " --yes");
                })
                .toList();
    }

    @Test
    void every_command_is_refused_without_a_login_and_shows_no_names_without_grants() throws IOException {
        Files.writeString(cluster.home().resolve("file.yaml"), "name: x");
        commands.done("cert init --data " + cluster.home().resolve("pki"));
        Terminal annas = new Terminal(Components.ALL);
        annas.set(PasswordSource.TOKEN, anna);

        assertThat(remoteCommands()).hasSizeGreaterThan(170).allSatisfy(line -> {
            assertThat(commands.fails(line))
                    .as(line)
                    .containsPattern(
                            "log in with --user|NOAUTH|user name is empty|no such access key|Not authorized|Authorization Violation|requires a valid token");
            annas.clear();
            annas.type("secret\n");
            annas.execute(cluster.home(), line.split(" "));
            assertThat(annas.out() + annas.err()).as(line).doesNotContain(SECRET, "log in with");
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "space show hush-space",
                "files bucket show hush-bucket",
                "edge routes show hush-shop",
                "query saved show hush-query",
                "query dashboard show hush-board",
                "flow connection show hush",
                "user show hush-user",
                "role show hush-role",
                "app progress hush-shop",
                "app show hush-shop",
                "app releases hush-shop",
                "backup status",
                "message top"
            })
    void json_and_yaml_have_the_same_data(String line) throws IOException {
        JsonNode json = Json.read(commands.done(line + " --user root -o json"));
        JsonNode yaml = Json.tree(new Yaml().<Object>load(commands.done(line + " --user root -o yaml")));

        assertThat(yaml.isContainerNode()).isTrue();
        assertThat(yaml.size()).isEqualTo(json.size());
        assertThat(yaml.path("spec")).isEqualTo(json.path("spec"));
        assertThat(commands.done(line + " --user root")).doesNotStartWith("{");
    }

    @Test
    void a_change_can_require_the_version_that_it_has_read() {
        String first = send(root, "PUT buckets/versions", "{}", "If-None-Match", "*")
                .body
                .path("version")
                .asText();

        assertThat(send(root, "PUT buckets/versions", "{}", "If-None-Match", "*")
                        .body
                        .path("code")
                        .asText())
                .isEqualTo("ALREADY_EXISTS");
        assertThat(send(root, "PUT buckets/versions", "{'quota-mib': 5}", "If-Match", first)
                        .body
                        .at("/spec/quota-mib")
                        .intValue())
                .isEqualTo(5);
        assertThat(send(root, "PUT buckets/versions", "{}", "If-Match", first)
                        .body
                        .path("code")
                        .asText())
                .isEqualTo("CHANGED");
        assertThat(send(root, "DELETE buckets/versions", "{}", "If-Match", first).status)
                .isEqualTo(412);
        commands.until("audit --user root", "root .*Buckets/create .*versions");
    }

    @Test
    void of_concurrent_changes_from_one_version_only_one_succeeds() {
        String version =
                send(root, "PUT buckets/race", "{}").body.path("version").asText();

        List<CompletableFuture<Response>> changes = IntStream.rangeClosed(1, 8)
                .mapToObj(quota -> Tasks.supply(
                        () -> send(root, "PUT buckets/race", "{'quota-mib': " + quota + "}", "If-Match", version)))
                .toList();

        assertThat(changes.stream().map(change -> change.join().status))
                .containsOnlyOnce(200)
                .containsOnly(200, 412);
    }

    @Test
    void a_parameter_that_would_be_ignored_is_refused() {
        send(root, "PUT buckets/kept", "{}");

        assertThat(send(root, "DELETE buckets/kept?dry-run", "{}").body.findValuesAsText("path"))
                .containsExactly("dry-run");
        assertThat(send(root, "GET buckets/kept", "").status).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{} x", "{'versioning': true, 'versioning': false}", "{"})
    void a_body_that_is_not_one_json_object_is_refused(String body) {
        assertThat(send(root, "PUT buckets/odd", body).status).isEqualTo(400);
    }

    @Test
    void routes_that_the_gateway_cannot_add_to_the_others_are_invalid() {
        Response response = send(root, "PUT routes/second", "{'listeners': {'site': {'address': '127.0.0.1:0'}}}");

        assertThat(response.body.path("message").asText()).contains("already has a listener site");
        assertThat(response.status).isEqualTo(400);
    }

    @Test
    void a_port_that_is_in_use_is_refused() {
        assertThat(send(root, "PUT spaces/taken", "{'port': " + cluster.port(0, "client") + "}")
                        .body
                        .path("message")
                        .asText())
                .contains("is in use by");
    }

    @Test
    void a_restore_to_a_time_in_words_is_invalid() {
        Response response =
                send(root, "POST databases/shop/restore", "{'time': 'yesterday', 'copy': {'name': 'copy'}}");

        assertThat(response.status).isEqualTo(400);
        assertThat(response.body.at("/problems/0/path").asText()).isEqualTo("time");
    }

    @Test
    void a_token_with_a_line_break_is_explained_but_not_shown() {
        Terminal terminal = new Terminal(Components.ALL);
        terminal.set(PasswordSource.TOKEN, root + "\nmore");

        assertThat(terminal.execute(cluster.home(), "space", "list")).isOne();
        assertThat(terminal.err()).contains(PasswordSource.TOKEN).doesNotContain("Unexpected", root);
    }

    @Test
    void the_output_of_show_can_be_set_again() {
        String shown = commands.done("space show hush-space -o yaml --user root");
        Terminal terminal = new Terminal(Components.ALL);
        terminal.set(PasswordSource.TOKEN, root);
        terminal.type(shown);

        assertThat(terminal.execute(cluster.home(), "space", "set", "hush-space", "-f", "-"))
                .as(terminal::err)
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spaces/hush-space",
                "buckets/hush-bucket",
                "routes/hush-shop",
                "saved-queries/hush-query",
                "dashboards/hush-board",
                "connections/hush",
                "users/hush-user",
                "roles/hush-role"
            })
    void a_returned_resource_can_be_put_again_and_changes_nothing(String path) {
        JsonNode returned = send(root, "GET " + path, "").body;

        Response response = send(root, "PUT " + path, returned.toString());

        assertThat(response.status).as(response.body::toString).isEqualTo(200);
        assertThat(response.body.path("spec")).isEqualTo(returned.path("spec"));
        assertThat(response.body.path("version")).isEqualTo(returned.path("version"));
    }

    @Test
    void a_returned_resource_that_was_edited_replaces_only_the_version_that_was_read() {
        ObjectNode edited = send(root, "PUT buckets/edited", "{}").body.deepCopy();
        edited.withObjectProperty("spec").put("quota-mib", 7);

        assertThat(send(root, "PUT buckets/other", edited.toString()).body.findValuesAsText("path"))
                .containsExactly("name");
        assertThat(send(root, "PUT buckets/edited", edited.toString())
                        .body
                        .at("/spec/quota-mib")
                        .intValue())
                .isEqualTo(7);
        assertThat(send(root, "PUT buckets/edited", edited.toString()).status).isEqualTo(412);
        assertThat(send(root, "PUT buckets/edited", "{'spec': null}").status).isEqualTo(400);
    }

    @Test
    void the_document_has_types_errors_and_examples_that_keep_to_their_limits() {
        JsonNode document = send(root, "GET openapi.json", "").body;

        assertThat(document.findParents("nullable")).allMatch(schema -> schema.has("type"));
        assertThat(document.path("paths").findValues("responses")).allMatch(responses -> responses.has("400"));
        assertThat(document.findParents("pattern"))
                .filteredOn(schema -> schema.get("pattern").isTextual())
                .isNotEmpty()
                .allSatisfy(schema -> assertThat(schema.path("example").asText())
                        .matches(schema.get("pattern").asText()));
        assertThat(document.findParents("maximum"))
                .isNotEmpty()
                .allSatisfy(schema -> assertThat(schema.path("example").intValue())
                        .isBetween(
                                schema.get("minimum").intValue(),
                                schema.get("maximum").intValue()));
        document.at("/components/schemas")
                .forEachEntry((name, schema) -> assertThat(name.endsWith("Spec")
                                && schema.path("properties").has("spec"))
                        .as("PUT would take a %s for a whole resource", name)
                        .isFalse());
    }

    @Test
    void a_slow_change_keeps_to_the_timeout_that_the_user_gives() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            assertThat(commands.fails("role create x --timeout 1 --endpoints 127.0.0.1:" + silent.getLocalPort()))
                    .contains("did not respond within 1 s");
        }
    }

    @Test
    void a_dry_run_creates_nothing() {
        assertThat(send(root, "PUT spaces/dry?dry-run", "{'read-leases': true}")
                        .body
                        .at("/spec/read-leases")
                        .booleanValue())
                .isTrue();

        assertThat(send(root, "GET spaces/dry", "").body.path("message").asText())
                .isEqualTo("Space \"dry\" does not exist.");
    }

    @Test
    void an_error_has_a_code_and_the_paths_of_its_fields() {
        Response response = send(root, "PUT spaces/wrong", "{'port': 'high', 'colour': 'red'}");

        assertThat(response.status).isEqualTo(400);
        assertThat(response.body.path("code").asText()).isEqualTo("INVALID");
        assertThat(response.body.findValuesAsText("path")).containsExactlyInAnyOrder("port", "colour");
        assertThat(send(root, "PUT spaces/hush-space", "{'kind': 'paxos'}").body.findValuesAsText("path"))
                .containsExactly("kind");
    }

    @Test
    void lists_are_paged() {
        List.of("page-a", "page-b", "page-c").forEach(name -> send(root, "PUT buckets/" + name, "{}"));

        JsonNode first = send(root, "GET buckets?limit=2&after=page-", "").body;
        JsonNode second =
                send(root, "GET buckets?limit=1&after=" + first.path("next").asText(), "").body;

        assertThat(first.findValuesAsText("name")).containsExactly("page-a", "page-b");
        assertThat(second.findValuesAsText("name")).containsExactly("page-c");
    }

    @Test
    void runs_of_apply_continue_without_their_clients_and_do_not_interleave() {
        List<CompletableFuture<Response>> runs = IntStream.rangeClosed(1, 3)
                .mapToObj(quota -> Json.object()
                        .put(
                                "text",
                                IntStream.range(0, 10)
                                        .mapToObj(i -> "turn-" + i + ": {quota-mib: " + quota + "}")
                                        .collect(Collectors.joining(
                                                ", ", "{name: turns, home: eu, survive: none, buckets: {", "}}"))))
                .map(request -> Tasks.supply(() -> send(root, "POST applications/apply", request.toString())))
                .toList();

        // Each run was planned after the one before it had ended, so only the first one creates.
        assertThat(runs.stream().map(run -> run.join().body.toString()))
                .filteredOn(steps -> steps.contains("Created"))
                .hasSize(1);
        await(
                "all runs to succeed",
                () -> send(root, "GET applications/turns/runs", "").body.findValuesAsText("state"),
                List.of("SUCCEEDED", "SUCCEEDED", "SUCCEEDED")::equals);
        assertThat(Set.copyOf(
                        send(root, "GET buckets?limit=10&after=turn-", "").body.findValuesAsText("quota-mib")))
                .hasSize(1);
    }

    @Test
    void a_page_whose_name_points_to_this_machine_is_refused() throws IOException {
        assertThat(sendRaw("spaces", "example.org")).startsWith("HTTP/1.1 403");
    }

    @Test
    void a_malformed_path_gets_a_response() throws IOException {
        assertThat(sendRaw("buckets/%zz", "localhost")).startsWith("HTTP/1.1 400");
    }

    private String sendRaw(String path, String host) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.port(0, "client"))) {
            socket.getOutputStream()
                    .write(Bytes.utf8("GET " + ApiCall.PREFIX + path + " HTTP/1.1\r\nHost: " + host
                                    + "\r\nAuthorization: Bearer " + root + "\r\nConnection: close\r\n\r\n")
                            .array());
            return Bytes.wrap(socket.getInputStream().readAllBytes()).toUtf8();
        }
    }
}
