package meridian.junit;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs {@code meridian dev} on free ports: for all tests of a class in a static field, else for each test.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final MeridianExtension MERIDIAN = new MeridianExtension("--only", "kafka,s3", "--topic", "orders");
 * }</pre>
 *
 * <p>The executable is the system property {@code meridian.executable}, or {@code meridian} on the path.
 */
public final class MeridianExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private static final Pattern VARIABLE = Pattern.compile("([A-Z0-9_]+)='?(.*?)'?");
    private static final String READY = "Meridian is ready.";
    private static final int STOP_SECONDS_MAX = 60;

    private final List<String> options;
    private final Map<String, String> variables = new LinkedHashMap<>();
    private @Nullable Process process;
    private String startedFor = "";

    /** @param options of {@code meridian dev} */
    public MeridianExtension(String... options) {
        this.options = List.of(options);
    }

    /** Returns the variables of {@code meridian env}. */
    public synchronized Map<String, String> variables() {
        return Map.copyOf(variables);
    }

    public String etcdEndpoint() {
        return variable("ETCDCTL_ENDPOINTS");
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
        String value = variables().get(name);
        if (value == null) {
            throw new IllegalStateException(
                    name + " is not set: Meridian is not running, or --only excludes the protocol");
        }
        return value;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        start(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        start(context);
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException, InterruptedException {
        stop(context);
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException, InterruptedException {
        stop(context);
    }

    private synchronized void start(ExtensionContext context) throws IOException {
        if (process != null) {
            return;
        }
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("meridian.executable", "meridian"), "dev", "--port", "0", "--output", "dotenv"));
        command.addAll(options);
        // The node stops with cat, which exits when its input is closed: also if this JVM is killed.
        command.addAll(List.of("--", "cat"));
        Process started = new ProcessBuilder(command).redirectErrorStream(true).start();
        BufferedReader lines = started.inputReader(StandardCharsets.UTF_8);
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
        process = started;
        startedFor = context.getUniqueId();
    }

    private synchronized void stop(ExtensionContext context) throws IOException, InterruptedException {
        if (process != null && startedFor.equals(context.getUniqueId())) {
            process.getOutputStream().close();
            if (!process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
            process = null;
            variables.clear();
        }
    }
}
