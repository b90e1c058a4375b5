package meridian.junit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A process of {@code meridian dev} on free ports. It stops when this JVM exits, also if the JVM is killed.
 *
 * <pre>{@code
 * static final MeridianNode MERIDIAN = MeridianNode.start("--topic", "orders");
 * }</pre>
 */
public final class MeridianNode {
    private static final Pattern VARIABLE = Pattern.compile("([A-Z0-9_]+)='?(.*?)'?");
    private static final String READY = "Meridian is ready.";
    private static final Duration RESET_TIMEOUT = Duration.ofMinutes(1);
    private static final Map<List<String>, MeridianNode> RUNNING = new HashMap<>();

    private final Map<String, String> variables = new LinkedHashMap<>();
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    /**
     * Returns the node with these options, which the first call starts.
     *
     * @param options of {@code meridian dev}
     */
    public static synchronized MeridianNode start(String... options) {
        return RUNNING.computeIfAbsent(List.of(options), key -> {
            try {
                return new MeridianNode(key);
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "Failed to start Meridian. Add the dependency io.meridian:meridian-test, or install the command.",
                        e);
            }
        });
    }

    private MeridianNode(List<String> options) throws IOException {
        List<String> command = new ArrayList<>(List.of(Executable.find(), "dev", "--port", "0", "--output", "dotenv"));
        command.addAll(options);
        // The node stops with cat, which exits when this JVM's end of the pipe is closed.
        command.addAll(List.of("--", "cat"));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
        StringBuilder output = new StringBuilder();
        for (String line = lines.readLine(); !READY.equals(line); line = lines.readLine()) {
            if (line == null) {
                throw new IllegalStateException("meridian dev failed to start:\n" + output);
            }
            output.append(line).append('\n');
            Matcher variable = VARIABLE.matcher(line);
            if (variable.matches()) {
                variables.put(variable.group(1), variable.group(2));
            }
        }
        // A node whose output is not read would block when the pipe is full.
        Thread copy = new Thread(
                () -> lines.lines().forEach(line -> System.err.println("meridian: " + line)), "meridian-output");
        copy.setDaemon(true);
        copy.start();
    }

    /**
     * Deletes all rows, keys, messages and objects, and creates the initial data again. Tables, topics, buckets and registered
     * services are kept, and so are the connections.
     */
    public void reset() {
        HttpRequest request = HttpRequest.newBuilder(URI.create(variable("MERIDIAN_ADMIN_URL") + "/reset"))
                .header("Content-Type", "application/json")
                .header("X-Meridian-Console", "1")
                .timeout(RESET_TIMEOUT)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> response =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
        if (response.statusCode() != HttpURLConnection.HTTP_OK) {
            throw new IllegalStateException(response.body());
        }
    }

    /** Returns the variables of {@code meridian env}. */
    public Map<String, String> variables() {
        return Map.copyOf(variables);
    }

    /** Returns the system properties with which Spring Boot, Dubbo and the AWS SDK connect to it. */
    Map<String, String> systemProperties() {
        Map<String, String> properties = new HashMap<>();
        variables.forEach((name, value) -> {
            if (name.startsWith("SPRING_") || name.startsWith("DUBBO_")) {
                properties.put(name.replace('_', '.').toLowerCase(Locale.ROOT), value);
            }
        });
        if (variables.containsKey("PGHOST")) {
            // Otherwise @DataJpaTest would look for an embedded database.
            properties.put("spring.test.database.replace", "none");
        }
        if (variables.containsKey("AWS_ENDPOINT_URL")) {
            Map.of(
                            "aws.endpointUrlS3",
                            "AWS_ENDPOINT_URL",
                            "aws.region",
                            "AWS_REGION",
                            "aws.accessKeyId",
                            "AWS_ACCESS_KEY_ID",
                            "aws.secretAccessKey",
                            "AWS_SECRET_ACCESS_KEY")
                    .forEach((property, name) -> properties.put(property, variable(name)));
        }
        return properties;
    }

    public String etcdEndpoint() {
        return variable("ETCDCTL_ENDPOINTS");
    }

    /** Returns the URL of a database that is created at the first connection. It needs PostgreSQL on this machine. */
    public String jdbcUrl() {
        return variable("SPRING_DATASOURCE_URL") + "?user=" + variable("PGUSER");
    }

    public String kafkaBootstrapServers() {
        return variable("KAFKA_BOOTSTRAP_SERVERS");
    }

    public String redisUrl() {
        return variable("REDIS_URL");
    }

    /** Returns the address of the S3 API. The access key and its secret are both {@code meridian}. */
    public URI s3Endpoint() {
        return URI.create(variable("AWS_ENDPOINT_URL"));
    }

    private String variable(String name) {
        String value = variables.get(name);
        if (value == null) {
            throw new IllegalStateException(name + " is not set: --only excludes the protocol");
        }
        return value;
    }
}
