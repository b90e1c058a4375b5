package meridian.terminal;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.api.ResourceKind;
import meridian.backup.BackupComponent;
import meridian.base.Machine;
import meridian.cluster.ResidencyTable;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.component.FaultTolerance;
import meridian.component.Impact;
import meridian.testcluster.ClusterBuilder;
import meridian.testcluster.TestCluster;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Contract tests for every component with a port. A component extends this class in its own module and supplies a
 * client; a test in {@code app/main} fails if it does not. The tests share three nodes.
 */
@Tag("node")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
public abstract class ComponentContract {
    /** Too large for S3 to keep in its metadata. */
    private static final int VALUE_BYTES = 20 << 10;

    private static final int VALUES = 20;

    private final Map<String, String> written = new LinkedHashMap<>();
    private @Nullable TestCluster cluster;

    /** One connection or session. A method throws if the request fails, and retries no more than the protocol's clients do. */
    protected interface Client extends AutoCloseable {
        /** Returns when the write is as durable as the component makes it. */
        void write(String key, String value);

        Optional<String> read(String key);

        @Override
        default void close() {}
    }

    protected abstract Component<?> component();

    /** @param token of the user anna; empty while access control is off */
    protected abstract Client connect(int port, Optional<String> token);

    /** What {@code role grant} needs to let a user read and write. */
    protected abstract List<String> grants();

    /** A regular expression for the error that a client gets once its token is revoked. */
    protected abstract String revocationError();

    /** The beginning of a request that announces the largest size that the protocol allows. */
    protected abstract byte[] oversizedRequest();

    /**
     * Says how an application with a residency gets what clients write into.
     *
     * @param id of the resource that has the written values, such as {@code topics/orders}
     * @param sections of the file of the application "shop"
     * @param settings further ones for the nodes, in YAML
     */
    public record Restricted(String id, String sections, String settings) {
        public Restricted(String id, String sections) {
            this(id, sections, "{}");
        }
    }

    /**
     * Returns nothing only if clients store nothing of their own in it, or if {@code docs/reference/residency.md} says
     * that its content belongs to the whole cluster.
     */
    protected abstract Optional<Restricted> restricted();

    /** Makes the {@link #restricted} resource ready for writes, once the application has been applied. */
    protected void prepareRestricted() {}

    /** Writes a value into the {@link #restricted} resource, and throws if that fails. */
    protected void writeRestricted(int node, String value) {
        try (Client client = connect(port(node), Optional.empty())) {
            client.write("shop:key", value);
        }
    }

    /** The name of the component that stores what its clients write. */
    protected String storingComponent() {
        return component().name();
    }

    /** Whether a node can refuse the clients of a resource. It cannot if they connect to the replicas themselves. */
    protected boolean refusesOutsideStrictResidency() {
        return true;
    }

    /** Creates what a client needs, such as a topic. */
    protected void prepare(ClusterCommands commands) {}

    /** Does what its guide asks of the operator of a restored cluster. */
    protected void resumeAfterRestore(ClusterCommands commands) {}

    /** The components that it uses. */
    protected List<Component<?>> dependencies() {
        return List.of();
    }

    /** For all nodes, in YAML. */
    protected String settings() {
        return "{}";
    }

    /** Whether a backup has what clients have written. */
    protected boolean isBackedUp() {
        return true;
    }

    /** Whether the node has a replica of the newest value. */
    protected boolean hasReplica(int node, String value) {
        return contains(cluster().dataFolder(node), value.substring(0, value.length() / 100));
    }

    private static boolean contains(Path path, String text) {
        try (Stream<Path> files = Files.walk(path)) {
            // Reading a lock file would release the lock.
            return files.filter(file -> Files.isRegularFile(file)
                            && !file.getFileName()
                                    .toString()
                                    .toLowerCase(Locale.ROOT)
                                    .endsWith("lock"))
                    .anyMatch(
                            file -> new String(Machine.disk().read(file), StandardCharsets.ISO_8859_1).contains(text));
        } catch (IOException | UncheckedIOException _) {
            // A file was deleted meanwhile.
            return contains(path, text);
        }
    }

    protected final TestCluster cluster() {
        return Objects.requireNonNull(cluster, "set by start");
    }

    protected final int writtenKeys() {
        return written.size();
    }

    protected final ComponentStatus status(int node) {
        return Objects.requireNonNull(
                cluster().node(node).report().statuses().get(component().name()), "it has no status");
    }

    protected final ClusterCommands commands() {
        return new ClusterCommands(cluster());
    }

    protected int port(int node) {
        return cluster().port(node, component().name());
    }

    protected final void awaitReplication() {
        commands().done("status --wait 120");
    }

    private String write(Client client, String key) {
        String value = (key + ";").repeat(VALUE_BYTES / key.length());
        client.write(key, value);
        written.put(key, value);
        return value;
    }

    /** For a time in which a request may fail. */
    private boolean tryWrite(int node, String key) {
        try (Client client = connect(port(node), Optional.empty())) {
            write(client, key);
            return true;
        } catch (RuntimeException _) {
            return false;
        }
    }

    /** Reads all acknowledged writes through the node. */
    protected void assertNothingIsLost(int node) {
        try (Client client = connect(port(node), Optional.empty())) {
            assertThat(written.keySet())
                    .filteredOn(key -> !client.read(key).equals(Optional.ofNullable(written.get(key))))
                    .isEmpty();
        }
    }

    private ClusterBuilder nodes(int count) {
        return withComponents(TestCluster.ofSize(count));
    }

    private ClusterBuilder withComponents(ClusterBuilder nodes) {
        boolean isRequired =
                ClusterCommands.REQUIRED.stream().anyMatch(component().getClass()::isInstance);
        return nodes.with(ClusterCommands.REQUIRED)
                .with(dependencies())
                .with(isRequired ? List.of() : List.of(component()))
                .settings(settings());
    }

    @BeforeAll
    protected void start() {
        startAndWrite(nodes(3));
    }

    private void startAndWrite(ClusterBuilder nodes) {
        cluster = nodes.start();
        prepare(commands());
        try (Client client = connect(port(0), Optional.empty())) {
            IntStream.range(0, VALUES).forEach(i -> write(client, "key" + i));
        }
        awaitReplication();
    }

    @AfterAll
    protected void stop() {
        cluster().close();
    }

    @Test
    protected void a_missing_replica_shows_as_degraded() {
        cluster().stop(2);
        try {
            await(ComponentStatus.State.DEGRADED, () -> status(0).state());
        } finally {
            cluster().start();
        }
        awaitReplication();
        assertThat(status(0).state()).isEqualTo(ComponentStatus.State.READY);
        assertNothingIsLost(2);
    }

    @Test
    protected void a_taken_port_shows_as_failed_until_it_is_free() throws IOException {
        cluster().stop(2);
        try (ServerSocket _ = new ServerSocket(port(2), 1, InetAddress.getLoopbackAddress())) {
            cluster().start();
            await(ComponentStatus.State.FAILED, () -> status(2).state());
            commands().until("doctor", "has failed on n3");
            commands().fails("doctor");
        }
        awaitReplication();
        assertNothingIsLost(2);
    }

    @Test
    protected void a_cut_stops_its_replication() {
        cluster().cut(2);
        String value;
        try {
            await(true, () -> tryWrite(0, "during-cut"));
            value = Objects.requireNonNull(written.get("during-cut"));
            await(true, () -> hasReplica(0, value) && hasReplica(1, value));
            assertThat(hasReplica(2, value))
                    .as("the isolated node has the value")
                    .isFalse();
            commands().until("doctor", "region heal");
        } finally {
            cluster().heal(2);
        }
        await(true, () -> hasReplica(2, value));
        awaitReplication();
    }

    @Test
    protected void a_revoked_token_stops_working_on_an_open_connection() {
        ClusterCommands commands = commands();
        commands.enableAccessControl(grants().toArray(String[]::new));
        String token = commands.done("token create --user anna").strip();
        String otherToken = commands.done("token create --user anna").strip();
        try (Client client = connect(port(0), Optional.of(token));
                Client other = connect(port(0), Optional.of(otherToken))) {
            write(client, "authenticated");
            write(other, "authenticated");
            commands.done("token revoke " + token.split("_", -1)[1] + " --user anna");

            assertThat(await("a write to fail", () -> errorOfWrite(client), error -> !error.isEmpty()))
                    .containsPattern(revocationError());
            assertThat(errorOfWrite(other)).as("the error with a valid token").isEmpty();
        } finally {
            commands.disableAccessControl();
        }
    }

    /** Many clients give up for good when their credentials are refused, but retry after any other error. */
    @Test
    @Tag("long")
    protected void a_token_that_cannot_be_checked_is_not_reported_as_wrong() {
        ClusterCommands commands = commands();
        commands.enableAccessControl(grants().toArray(String[]::new));
        try {
            String revoked = commands.done("token create --user anna").strip();
            commands.done("token revoke " + revoked.split("_", -1)[1] + " --user anna");
            // The first error may be that of a connection which was opened just before the node applied the revocation.
            await("a login to fail", () -> errorOfLogin(2, revoked), error -> !error.isEmpty());
            String refusal = errorOfLogin(2, revoked);
            assertThat(errorOfLogin(2, revoked)).as("the second refusal").isEqualTo(refusal);
            assertThat(refusal).isNotEmpty();

            cluster().cut(2);
            await(true, () -> cluster().node(2).store().group().leader().isEmpty());
            String token = commands.done("token create --user anna").strip();
            assertThat(errorOfLogin(2, token)).isNotEqualTo(refusal);

            cluster().heal(2);
            await("", () -> errorOfLogin(2, token));
        } finally {
            cluster().heal(2);
            commands.disableAccessControl();
        }
        awaitReplication();
    }

    private String errorOfLogin(int node, String token) {
        try (Client client = connect(port(node), Optional.of(token))) {
            return errorOfWrite(client);
        } catch (RuntimeException | AssertionError e) {
            return e.toString();
        }
    }

    private String errorOfWrite(Client client) {
        return Objects.toString(Assertions.catchThrowable(() -> write(client, "authenticated")), "");
    }

    /** The server may discard input for a moment, so that its error reaches the client. If it kept it, the heap would run out. */
    @Test
    protected void an_endless_unauthenticated_request_is_cut_off() throws IOException, InterruptedException {
        commands().enableAccessControl();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(0))) {
            assertThat(Thread.startVirtualThread(() -> flood(socket)).join(Duration.ofSeconds(30)))
                    .as("the server has closed the connection")
                    .isTrue();
        } finally {
            commands().disableAccessControl();
        }
        assertNothingIsLost(0);
    }

    private void flood(Socket socket) {
        byte[] piece = new byte[64 << 10];
        try {
            socket.getOutputStream().write(oversizedRequest());
            while (!socket.isClosed()) {
                socket.getOutputStream().write(piece);
            }
        } catch (IOException _) {
            // The server has closed the connection.
        }
    }

    /** It has a cluster of its own, with one node in each of two regions. */
    @Test
    @Tag("long")
    protected void restricted_content_is_reported_and_stays_in_its_region() {
        Optional<Restricted> restricted = restricted();
        if (restricted.isEmpty()) {
            assertThat(component().resources())
                    .as("the kinds of a component whose contract has no restricted resource")
                    .noneMatch(ResourceKind::hasResidency);
            return;
        }
        TestCluster shared = cluster();
        try (TestCluster regions = withComponents(TestCluster.inRegions("eu", "us"))
                .settings(restricted.get().settings())
                .start()) {
            cluster = regions;
            assertStaysInItsRegion(restricted.get());
        } finally {
            cluster = shared;
        }
    }

    private void assertStaysInItsRegion(Restricted restricted) {
        int eu = 0;
        int us = 1;
        String marker = "q7zk3vx9w2jh";
        String value = marker.repeat(VALUE_BYTES / marker.length());
        String application = "name: shop\nsurvive: none\nresidency: [eu]\n" + restricted.sections();
        apply(application);

        prepareRestricted();
        writeRestricted(us, value);
        commands().done("region residency --wait 240");

        await("it to report what it stores", () -> storedResources(eu), ids -> ids.contains(restricted.id()));
        assertThat(storedResources(us)).doesNotContain(restricted.id());
        if (refusesOutsideStrictResidency()) {
            apply(application + "\nresidency-strict: true");
            assertThat(errorOfRestrictedWrite(us, value)).contains("is strict");
            writeRestricted(eu, value);
        }
        // Stopping flushes what is only in memory.
        cluster().stop();
        assertThat(contains(cluster().dataFolder(us), marker))
                .as("the node in the other region has the value")
                .isFalse();
    }

    private void apply(String application) {
        commands().pipe(application, "apply", "-");
    }

    private String errorOfRestrictedWrite(int node, String value) {
        return Objects.toString(Assertions.catchThrowable(() -> writeRestricted(node, value)), "");
    }

    private List<String> storedResources(int node) {
        ResidencyTable table = cluster().node(node).residencies().table();
        return cluster().component(node, storingComponent()).storedResources().stream()
                .map(id -> table.ownerOf(id).toString())
                .toList();
    }

    @Test
    @Tag("long")
    @Order(Integer.MAX_VALUE - 1)
    protected void replacing_all_members_loses_nothing() {
        IntStream.range(0, 3).forEach(_ -> cluster().add());
        IntStream.range(0, 3).forEach(node -> remove(node, 3));
        awaitReplication();
        assertNothingIsLost(3);

        cluster().stop(3);
        await(true, () -> tryWrite(4, "afterwards"));
        assertNothingIsLost(5);
    }

    private void remove(int node, int through) {
        String command = "member remove n" + (node + 1) + " --endpoints 127.0.0.1:"
                + cluster().port(through, "client");
        cluster().remove(node, () -> commands().done(command));
    }

    /** It replaces the shared cluster with one that grows from one node to three and five, shrinks to three, and is restored. */
    @Test
    @Tag("long")
    @Timeout(1200)
    @Order(Integer.MAX_VALUE)
    protected void the_status_is_true_throughout_the_life_of_a_cluster(@TempDir Path backups) {
        stop();
        written.clear();
        startAndWrite(
                nodes(1).with(new BackupComponent()).settings("backup: {to: {url: '" + backups + "'}, every: 0s}"));
        assertThat(predictedImpact(0)).isEqualTo(Impact.Availability.STOPS);
        for (int size : List.of(3, 5)) {
            cluster().add();
            cluster().add();
            assertSurvivesAsPredicted(0, size - 1);
        }
        remove(0, 2);
        remove(1, 2);
        assertSurvivesAsPredicted(2, 3);
        commands().done("backup now");
        stop();
        restore(backups);
        assertSurvivesAsPredicted(0, 1);
    }

    private Impact.Availability predictedImpact(int node) {
        FaultTolerance.Survey survey = cluster().node(node).report().survey();
        return await(
                "a complete survey",
                () -> survey.take().join().nodes().getOrDefault("n" + (node + 1), Impact.Availability.UNKNOWN),
                impact -> impact != Impact.Availability.UNKNOWN);
    }

    private void assertSurvivesAsPredicted(int failing, int other) {
        awaitReplication();
        assertThat(predictedImpact(failing))
                .as("the predicted impact, once the status is ready")
                .isEqualTo(Impact.Availability.CONTINUES);
        cluster().kill(failing);
        await(true, () -> tryWrite(other, "without-" + failing + "-" + other));
        assertNothingIsLost(other);
        cluster().start();
        awaitReplication();
    }

    private void restore(Path backups) {
        cluster = nodes(3).with(new BackupComponent()).start();
        cluster().stop();
        String name = commands().done("backup list " + backups).strip();
        for (int node = 0; node < 3; node++) {
            Machine.disk().delete(cluster().dataFolder(node));
            commands()
                    .done("backup restore " + backups + " --name " + name + " --config "
                            + cluster().configFile(node));
        }
        if (!isBackedUp()) {
            written.clear();
        }
        cluster().start();
        resumeAfterRestore(commands());
        awaitReplication();
    }
}
