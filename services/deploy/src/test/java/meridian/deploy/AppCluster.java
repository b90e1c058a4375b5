package meridian.deploy;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import meridian.autoscale.AutoscaleComponent;
import meridian.backup.BackupComponent;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.edge.GatewayComponent;
import meridian.files.FilesComponent;
import meridian.registry.RegistryComponent;
import meridian.run.InstanceStatus;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.ClusterBuilder;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;

/** A cluster that runs applications, and the files of one that is called "shop". */
final class AppCluster implements AutoCloseable {
    /** The keys of a service that runs {@code server.js}. */
    static final String SERVER = "build: web, command: [node, server.js], health: /health, watch: 0s";

    /** The keys of a service that runs {@code peer.js}. */
    static final String PEER = "build: peer, command: [node, peer.js], watch: 0s";

    final TestCluster cluster;
    final ClusterCommands commands;
    private String rootToken = "none";

    /** @param settings more sections of the nodes' configuration */
    AppCluster(String process, String settings, String... regions) {
        this(TestCluster.inRegions(regions), process, settings);
    }

    AppCluster(ClusterBuilder nodes, String process, String settings) {
        this(nodes, process, settings, "{default-listener: '127.0.0.1:0'}");
    }

    AppCluster(ClusterBuilder nodes, String process, String settings, String edge) {
        this.cluster = nodes.with(ClusterCommands.REQUIRED)
                .with(
                        new FilesComponent(),
                        new RegistryComponent(),
                        new GatewayComponent(),
                        new AutoscaleComponent(),
                        new DeployComponent(),
                        new BackupComponent())
                .settings("""
                        cluster: {dead-after: 3s}
                        edge: %s
                        autoscale: {process: {enabled: true, first-port: 11000, last-port: 11999, memory-max: 1GiB, %s}}
                        %s
                        """.formatted(edge, process, settings))
                .start();
        this.commands = new ClusterCommands(cluster);
    }

    void enableAccessControl() {
        commands.enableAccessControl();
        rootToken = commands.done("token create --user root").strip();
    }

    /** Skips a test on a machine without the runner's programs, unless this is CI. */
    static void requireIsolation() {
        assumeTrue(
                System.getenv("CI") != null
                        || Stream.of("/usr/bin/slirp4netns", "/usr/bin/bwrap", "/usr/sbin/nft")
                                .allMatch(program -> Machine.disk().exists(Path.of(program))),
                "it needs slirp4netns, bubblewrap and nftables");
    }

    /** Returns a command line with the login of root, if that is needed. */
    String asRoot(String line) {
        return rootToken.equals("none") ? line : line + " --user root";
    }

    static String keyIn(Path folder) {
        Machine.disk()
                .replace(
                        folder.resolve("secrets.key"),
                        Bytes.utf8("ab".repeat(32)).array());
        return "secrets-key: '" + folder.resolve("secrets.key") + "'";
    }

    Path write(String name, String text) {
        Path file = cluster.home().resolve(name);
        Machine.disk().replace(file, Bytes.utf8(text).array());
        return file;
    }

    /** Writes the builds {@code web} and {@code peer}. */
    void version(String version) {
        for (String name : List.of("web/server.js", "peer/peer.js")) {
            try (InputStream script = AppCluster.class.getResourceAsStream(name.substring(name.indexOf('/') + 1))) {
                write(name, Bytes.wrap(script.readAllBytes()).toUtf8());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        write("web/version", version);
        write("peer/version", version);
    }

    /** Returns the path of a file whose sections begin in line 2. */
    Path file(String... sections) {
        return write("shop.app", "name: shop\n" + String.join("\n", sections));
    }

    static String web(String more) {
        return "services: {web: {" + SERVER + ", route: /, " + more + "}}";
    }

    String deploy(String version, String... sections) {
        version(version);
        return commands.done(asRoot("apply " + file(sections)));
    }

    String failToDeploy(String version, String... sections) {
        version(version);
        return commands.fails(asRoot("apply " + file(sections)));
    }

    int gatewayPort() {
        return Await.await(
                "the gateway listens",
                () -> Json.decode(
                                Bytes.utf8(Http.get(
                                                        cluster.port(0, "metrics"),
                                                        "/api/edge/status",
                                                        "Authorization",
                                                        "Bearer " + rootToken)
                                                .body())
                                        .array(),
                                JsonNode.class)
                        .at("/listeners/services")
                        .asInt(),
                port -> port > 0);
    }

    String get(String path) {
        return Http.get(gatewayPort(), path).body();
    }

    private <T> T read(String command, Class<T> type) {
        return Json.decode(
                Bytes.utf8(commands.done(asRoot(command + " -o json"))).array(), type);
    }

    /** Returns the instances of a service that are ready. */
    List<InstanceStatus> instances(String service) {
        return read("app show shop", DeployApi.Status.class).services().stream()
                .filter(each -> each.name().equals(service))
                .flatMap(each -> each.regions().stream())
                .flatMap(each -> each.instances().stream())
                .map(DeployApi.InstanceSummary::status)
                .filter(each -> each.phase() == InstanceStatus.Phase.READY)
                .toList();
    }

    /** Returns the newest first. */
    List<DeployApi.RunSummary> runs() {
        return List.of(read("app runs shop", DeployApi.RunSummary[].class));
    }

    /** Sends requests that the gateway does not retry while the work runs, and returns the status and the body of each. */
    List<String> underLoad(Runnable work) {
        int port = gatewayPort();
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<List<String>> responses = CompletableFuture.supplyAsync(
                () -> Stream.generate(() -> Http.post(port, "/", "body"))
                        .takeWhile(_ -> !done.get())
                        .map(response -> response.statusCode() + " " + response.body())
                        .toList(),
                Thread::startVirtualThread);
        try {
            work.run();
        } finally {
            done.set(true);
        }
        return responses.join();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
