package meridian.bench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Folders;
import meridian.bench.process.FreePorts;

/** Meridian nodes, started and stopped by the launcher as a user would, with default settings unless specified. */
public final class MeridianSystem implements SystemUnderTest {
    public static final String NAME = "meridian";

    private static final int CLUSTER_NODES = 3;

    /** The port layout of {@code up}: nine consecutive ports per node, nodes ten apart. */
    private static final int PORTS_PER_NODE = 9;

    private static final int PORTS_BETWEEN_NODES = 10;
    private static final Duration COMMAND_WAIT_MAX = Duration.ofSeconds(60);
    private static final Duration BUILD_WAIT_MAX = Duration.ofMinutes(20);

    private String name = NAME;
    private final Path launcher;
    private final Path scratch;
    private final int nodes;
    private final String settings;
    private final List<String> options;

    /**
     * @param home the folder of the sources, where the launcher is
     * @param scratch where the output of its commands goes
     * @param settings what differs from the defaults, as YAML
     * @param options further ones of {@code up}
     */
    public MeridianSystem(Path home, Path scratch, int nodes, String settings, String... options) {
        this.options = List.of(options);
        this.launcher = home.resolve("meridian");
        this.scratch = scratch;
        this.nodes = nodes;
        this.settings = settings;
    }

    /** Three nodes, with as much space as the peers get. */
    public static MeridianSystem cluster(Path home, Path scratch) {
        return cluster(home, scratch, "");
    }

    public static MeridianSystem cluster(Path home, Path scratch, String settings) {
        return new MeridianSystem(
                home, scratch, CLUSTER_NODES, "store:\n  quota-bytes: " + SPACE_BYTES_MAX + "\n" + settings);
    }

    @Override
    public String name() {
        return name;
    }

    /** Renames it, for comparing Meridian with itself. */
    public MeridianSystem called(String other) {
        name = other;
        return this;
    }

    @Override
    public boolean onJvm() {
        return true;
    }

    /** Builds what is not built yet, so that no turn pays for that. */
    @Override
    public String version() {
        Path output = scratch.resolve("version.txt");
        run(output, BUILD_WAIT_MAX, "version");
        return read(output).strip().replace(NAME + " ", "");
    }

    @Override
    public RunningSystem start(Path folder) {
        List<Address> endpoints = endpoints();
        String base = Integer.toString(endpoints.getFirst().port());
        Path data = folder.resolve("data");
        Path file = Folders.write(folder.resolve("settings.yaml"), settings);
        List<String> words = new ArrayList<>(
                List.of("up", "--nodes=" + nodes, "--base-port=" + base, "--data=" + data, "--config=" + file));
        words.addAll(options);
        ChildProcess up = launch(folder.resolve("up.log"), words.toArray(String[]::new));
        return new Nodes(endpoints, up, data, folder);
    }

    private List<Address> endpoints() {
        List<Integer> offsets = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            for (int port = 0; port < PORTS_PER_NODE; port++) {
                offsets.add(node * PORTS_BETWEEN_NODES + port);
            }
        }
        List<Address> all = FreePorts.findPattern(offsets);
        List<Address> clients = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            clients.add(all.get(node * PORTS_PER_NODE));
        }
        return clients;
    }

    private ChildProcess launch(Path output, String... arguments) {
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(arguments));
        return ChildProcess.start(command, _ -> true, Map.of(), output);
    }

    private void run(Path output, Duration max, String... arguments) {
        try (ChildProcess process = launch(output, arguments)) {
            process.awaitSuccess(max);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new BenchFailure("Cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /** The process id of each node, in endpoint order, from {@code status --output json}. */
    static List<Long> processIds(String status, List<Address> endpoints) {
        try {
            JsonNode nodes = new ObjectMapper().readTree(status).path("nodes");
            return endpoints.stream()
                    .map(endpoint -> processId(nodes, endpoint))
                    .toList();
        } catch (JsonProcessingException e) {
            throw new BenchFailure("meridian status did not print JSON: " + status, e);
        }
    }

    private static long processId(JsonNode nodes, Address endpoint) {
        for (JsonNode node : nodes) {
            if (node.path("client").asText().equals(endpoint.toString())) {
                return node.path("pid").asLong();
            }
        }
        throw new BenchFailure("meridian status knows no node at " + endpoint + ": " + nodes);
    }

    private final class Nodes implements RunningSystem {
        private final List<Address> endpoints;
        private final ChildProcess up;
        private final Path data;
        private final Path folder;
        private List<Long> processIds = List.of();

        private Nodes(List<Address> endpoints, ChildProcess up, Path data, Path folder) {
            this.endpoints = endpoints;
            this.up = up;
            this.data = data;
            this.folder = folder;
        }

        @Override
        public List<Address> endpoints() {
            return endpoints;
        }

        @Override
        public Optional<String> ownerSecret() {
            Path output = folder.resolve("secret.txt");
            run(output, COMMAND_WAIT_MAX, "access", "secret", "--data=" + data);
            return Optional.of(read(output).strip());
        }

        @Override
        public void requireAlive() {
            up.requireNoFailure();
        }

        @Override
        public List<Long> processIds() {
            if (processIds.isEmpty()) {
                up.awaitSuccess(COMMAND_WAIT_MAX);
                Path output = folder.resolve("status.json");
                run(output, COMMAND_WAIT_MAX, "status", "--data=" + data, "--output=json");
                processIds = MeridianSystem.processIds(read(output), endpoints);
            }
            return processIds;
        }

        /** The launcher knows its nodes even if we never queried their process ids. */
        @Override
        public void close() {
            up.close();
            run(folder.resolve("down.log"), COMMAND_WAIT_MAX, "down", "--data=" + data);
        }
    }
}
