package meridian.main;

import static java.nio.charset.StandardCharsets.UTF_8;
import static meridian.main.HostileValues.NAME;
import static meridian.server.Refusal.Code.INTERNAL;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.management.ThreadMXBean;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.api.ResourceKind;
import meridian.autoscale.spec.Target;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.command.ApiCall;
import meridian.deploy.DeployApi;
import meridian.deploy.build.BuildApi;
import meridian.node.application.ApplicationFile;
import meridian.pipeline.PipelineFile;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.config.YamlText;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Sends {@link HostileValues} to every operation in the node's OpenAPI document, so a new operation needs no line here.
 * One request may allocate in proportion to its size. Sixty at once may keep no more than one user's share of the heap.
 * None may end with an internal error.
 */
@Tag("node")
@Tag("long")
@Isolated
@Timeout(900)
class HostileRequestsTest {
    private static final long ALLOCATED_BYTES = 96 << 20;
    private static final long ALLOCATED_BYTES_PER_BYTE = 4 << 10;
    private static final long KEPT_BYTES_MAX = 128 << 20;
    private static final int AT_ONCE = 60;
    private static final int REPEATS = 3;
    private static final int QUERY_LENGTH_MAX = 4_000;
    private static final int BUILD_BYTES = 16 << 20;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final Caller ROOT = new Caller.Certified("root");
    private static final Caller DEPLOYER = new Caller.Certified("deploy-" + NAME);

    /** The schemas of the files that operations take in their field {@code text}, by the operations' tag. */
    private static final Map<String, JsonNode> FILES = Map.of(
            "applications", applicationSchema(),
            "pipelines", PipelineFile.schema(),
            "targets", Target.schema());

    @AutoClose
    private final TestCluster cluster;

    private final JsonNode document;
    private final Map<String, Object> samples =
            new HashMap<>(Map.of("command", List.of("true"), "job", NAME, "value", "a value"));
    private final List<String> findings = new ArrayList<>();
    private final Set<String> succeeded = new TreeSet<>();

    private record Operation(String method, String path, JsonNode definition) {
        @Override
        public String toString() {
            return method + " " + path;
        }
    }

    private record Call(Operation operation, String description, AdminRequest request) {}

    /** With room for one process, jobs are accepted, and services are refused instead of being rolled out. */
    HostileRequestsTest(@TempDir Path folder) throws IOException {
        this.cluster = TestCluster.inRegions("eu")
                .with(Components.ALL)
                .settings("""
                        autoscale: {process: {enabled: true, instances-max: 1}}
                        deploy: {secrets-key: '%s'}
                        """.formatted(Files.writeString(folder.resolve("key"), "ab".repeat(32))))
                .start();
        this.document = Json.read(respond(request("GET", "openapi.json", "", Json.object()), Caller.OWNER)
                .join()
                .body()
                .array());
        ClusterCommands commands = new ClusterCommands(cluster);
        commands.pipe(file(0), "apply", "-f", "-");
        commands.done("app token " + NAME);
        commands.enableAccessControl();
    }

    @Test
    void no_request_with_a_deploy_token_costs_memory_out_of_proportion() throws IOException {
        fillApplication();

        for (Operation operation : operations()) {
            attack(operation, DEPLOYER);
        }

        assertThat(findings).isEmpty();
        assertThat(succeeded).contains("POST applications/apply", "POST applications/{name}/builds/finish");
    }

    @Test
    void no_request_of_root_costs_memory_out_of_proportion() throws IOException {
        for (Operation operation : operations()) {
            // Root's files would start servers and listen on ports. Comparing them with the cluster plans the same.
            if (!operation.path.equals("applications/apply")) {
                attack(operation, ROOT);
            }
        }

        assertThat(findings).isEmpty();
        assertThat(succeeded).hasSizeGreaterThan(80);
    }

    @Test
    void no_wrong_value_is_taken_for_a_bug() {
        for (Operation operation : operations()) {
            if (operation.path.equals("applications/apply")) {
                continue;
            }
            JsonNode schema = schemaOf(operation);
            HostileValues values = new HostileValues(document, samples, HostileValues.MISTAKES);
            Call ordinary = call(operation, "an ordinary request", values.ordinary(schema), "");
            String query = operation.method.equals("PUT") ? "dry-run" : "";
            List<Call> calls = new ArrayList<>(List.of(ordinary));
            values.hostile(schema)
                    .forEach(value -> calls.add(call(operation, value.description(), value.json(), query)));
            calls.add(call(
                    new Operation(
                            operation.method, operation.path.replace(ApiCall.NAME, "../A b\n"), operation.definition),
                    "a wrong name",
                    values.ordinary(schema),
                    query));
            calls.forEach(call -> send(call, ROOT).join());
        }

        assertThat(findings).isEmpty();
    }

    /** Leaves out the sections that have a {@code PUT} of their own, which is attacked instead. */
    private static JsonNode applicationSchema() {
        ObjectNode schema = ApplicationFile.schema(Components.ALL);
        Components.ALL.stream()
                .flatMap(component -> component.resources().stream())
                .filter(kind -> kind.content() != ResourceKind.Content.RELEASE)
                .forEach(kind -> schema.withObjectProperty("properties").remove(kind.section()));
        return schema;
    }

    private static String file(int release) {
        return "{name: %s, jobs: {%1$s: {command: [id], env: {A: %s}}}}"
                .formatted(NAME, Integer.toString(release % 10).repeat(60_000));
    }

    /** Stores as much as a deploy token can, since that decides what reading the application costs. */
    private void fillApplication() {
        for (int i = 0; i < 100; i++) {
            done("applications/apply", Map.of("text", file(i)));
            for (String letter : List.of("a", "b")) {
                done(
                        "applications/" + NAME + "/secrets/set",
                        Map.of("secret", "S" + i, "value", letter.repeat(DeployApi.SECRET_BYTES_MAX)));
            }
        }
    }

    /** Uploads the parts of a new build, and returns its hash. */
    private String upload() throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(archive);
        out.write('f');
        out.writeUTF("file-" + System.identityHashCode(archive));
        out.writeLong(BUILD_BYTES);
        out.write(new byte[BUILD_BYTES + 1]);
        byte[] bytes = archive.toByteArray();
        String hash = HexFormat.of().formatHex(Hashes.sha256().digest(bytes));
        String builds = "applications/" + NAME + "/builds/";
        done(builds + "begin", Map.of("hash", hash, "size", bytes.length));
        for (int start = 0; start < bytes.length; start += BuildApi.PART_BYTES) {
            byte[] part = Arrays.copyOfRange(bytes, start, Math.min(bytes.length, start + BuildApi.PART_BYTES));
            done(builds + "part", Map.of("hash", hash, "index", start / BuildApi.PART_BYTES, "data", part));
        }
        return hash;
    }

    private void done(String path, Map<String, Object> body) {
        AdminResponse response =
                respond(request("POST", path, "", Json.tree(body)), DEPLOYER).join();
        assertThat(response.status()).as(response.body().toUtf8()).isEqualTo(AdminResponse.OK);
    }

    /** Those that create a resource come first, and those that delete one last. */
    private List<Operation> operations() {
        List<Operation> all = new ArrayList<>();
        document.get("paths")
                .forEachEntry((path, methods) -> methods.forEachEntry((method, definition) -> all.add(new Operation(
                        method.toUpperCase(Locale.ROOT), path.substring(ApiCall.PREFIX.length()), definition))));
        all.sort(Comparator.comparing((Operation each) -> each.toString().matches("DELETE .*|.*/delete"))
                .thenComparing(each -> !each.method.equals("PUT")));
        assertThat(all).hasSizeGreaterThan(180);
        return all;
    }

    private void attack(Operation operation, Caller caller) throws IOException {
        JsonNode schema = schemaOf(operation);
        if (schema.path("properties").has("hash")) {
            samples.put("hash", upload());
        }
        HostileValues values = new HostileValues(document, samples, HostileValues.COSTLY);
        JsonNode fileSchema = FILES.get(operation.definition.at("/tags/0").asText());
        ObjectNode ordinary = (ObjectNode) values.ordinary(schema);
        List<HostileValues.Value> hostile = new ArrayList<>(values.hostile(schema));
        hostile.addAll(values.longest(schema));
        if (fileSchema != null && ordinary.has("text")) {
            ordinary.put("text", yaml(values.ordinary(fileSchema)));
            for (HostileValues.Value file : values.hostile(fileSchema)) {
                hostile.add(new HostileValues.Value(
                        file.description(), ordinary.deepCopy().put("text", yaml(file.json()))));
            }
        }

        Call costliest = call(operation, "an ordinary request", ordinary, "");
        sendAtOnce(costliest, caller);
        long most = 0;
        for (HostileValues.Value value : hostile) {
            // The ordinary request has created the resource, if it could.
            String query = operation.method.equals("PUT") ? "dry-run" : "";
            Call call = call(operation, value.description(), value.json(), query);
            long allocated = sendAlone(call, caller);
            if (allocated > most) {
                most = allocated;
                costliest = call;
            }
        }
        if (most > KEPT_BYTES_MAX / AT_ONCE) {
            sendAtOnce(costliest, caller);
        }
    }

    /** Returns the schema of an operation's body, or one that has its parameters as fields. */
    private JsonNode schemaOf(Operation operation) {
        JsonNode body = operation.definition.at("/requestBody/content/application~1json/schema/$ref");
        if (body.isTextual()) {
            return document.at(body.asText().substring(1));
        }
        ObjectNode schema = Json.object();
        ObjectNode fields = schema.putObject("properties");
        for (JsonNode parameter : operation.definition.path("parameters")) {
            if (parameter.get("in").asText().equals("query")) {
                fields.set(parameter.get("name").asText(), parameter.get("schema"));
                if (parameter.path("required").asBoolean()) {
                    schema.withArray("required").add(parameter.get("name"));
                }
            }
        }
        return schema;
    }

    private static String yaml(JsonNode file) {
        return YamlText.write(file);
    }

    private static Call call(Operation operation, String description, JsonNode fields, String query) {
        String path = operation.path.replace(ApiCall.NAME, NAME);
        AdminRequest request = operation.method.equals("GET")
                ? request("GET", path, queryOf(fields), Json.object())
                : request(operation.method, path, query, fields);
        return new Call(operation, description, request);
    }

    private static String queryOf(JsonNode fields) {
        return fields.propertyStream()
                .map(field -> {
                    String value = field.getValue().asText();
                    return field.getKey() + "="
                            + URLEncoder.encode(value.substring(0, Math.min(value.length(), QUERY_LENGTH_MAX)), UTF_8);
                })
                .collect(Collectors.joining("&"));
    }

    private static AdminRequest request(String method, String path, String query, JsonNode body) {
        return new AdminRequest(
                method,
                ApiCall.PREFIX + path,
                query,
                Bytes.wrap(Json.encode(body)),
                Map.of(),
                "127.0.0.1",
                false,
                Optional.empty());
    }

    private CompletableFuture<AdminResponse> respond(AdminRequest request, Caller caller) {
        return cluster.node(0).api().respond(request, caller);
    }

    private CompletableFuture<?> send(Call call, Caller caller) {
        return respond(call.request, caller).thenAccept(response -> {
            synchronized (succeeded) {
                if (response.status() == AdminResponse.OK) {
                    succeeded.add(call.operation.toString());
                } else if (response.status() == INTERNAL.status()) {
                    report(call, response.body().toUtf8());
                }
            }
        });
    }

    /** Returns the bytes that it has allocated. Other threads and class loading count too, so an excess has to recur. */
    private long sendAlone(Call call, Caller caller) {
        int size = call.request.body().length() + call.request.query().length();
        long allocated = 0;
        for (int i = 0; i < REPEATS; i++) {
            long before = THREADS.getTotalThreadAllocatedBytes();
            send(call, caller).join();
            allocated = THREADS.getTotalThreadAllocatedBytes() - before;
            if (allocated <= ALLOCATED_BYTES + ALLOCATED_BYTES_PER_BYTE * size) {
                return allocated;
            }
        }
        report(call, size + " bytes have allocated " + (allocated >> 20) + " MiB");
        return 0;
    }

    /** Collects the garbage whenever the heap has grown, and so sees what the calls keep while they run. */
    private void sendAtOnce(Call call, Caller caller) {
        long collected = usedHeap();
        long peak = 0;
        CompletableFuture<?> all = CompletableFuture.allOf(
                Stream.generate(() -> send(call, caller)).limit(AT_ONCE).toArray(CompletableFuture<?>[]::new));
        while (!all.isDone()) {
            if (usedHeap() - collected > KEPT_BYTES_MAX / 2) {
                collected = liveHeap();
                peak = Math.max(peak, collected);
            }
            collected = Math.min(collected, usedHeap());
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }
        long kept = peak == 0 ? 0 : peak - liveHeap();
        if (kept > KEPT_BYTES_MAX) {
            report(call, AT_ONCE + " at once have kept " + (kept >> 20) + " MiB");
        }
    }

    private static long usedHeap() {
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static long liveHeap() {
        System.gc();
        return usedHeap();
    }

    private void report(Call call, String problem) {
        String finding = call.operation + " with " + call.description + ": " + problem;
        System.out.println(finding);
        findings.add(finding);
    }
}
