package meridian.flow;

import static meridian.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.cache.CacheComponent;
import meridian.component.Component;
import meridian.files.FilesComponent;
import meridian.kafka.KafkaComponent;
import meridian.pipeline.Names;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import meridian.zookeeper.ZooKeeperComponent;

/** One node with the workers of the launcher's build. */
final class Pipelines implements AutoCloseable {
    static final Path WORKERS = Path.of(System.getProperty("meridian.workers", "../../target/builds/current/workers"))
            .toAbsolutePath()
            .normalize();
    static final List<Component<?>> DEPENDENCIES =
            List.of(new KafkaComponent(), new CacheComponent(), new FilesComponent());

    final TestCluster cluster;
    final ClusterCommands commands;

    /** @param settings further keys of the section {@code flow} */
    Pipelines(String settings) {
        this(TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(DEPENDENCIES)
                .with(new FlowComponent(), new ZooKeeperComponent())
                .settings(settings(settings))
                .start());
        commands.done("files mb s3://lake");
    }

    Pipelines(TestCluster cluster) {
        this.cluster = cluster;
        this.commands = new ClusterCommands(cluster);
    }

    static String settings(String more) {
        return "flow: {workers: '%s', workers-max: 20, %s}".formatted(WORKERS, more);
    }

    static String classPath() throws IOException {
        return Files.readAllLines(WORKERS.resolve("class-path")).stream()
                .map(jar -> WORKERS.resolve(jar).toString())
                .collect(Collectors.joining(":"));
    }

    String file(String text) {
        Path file = cluster.home().resolve(Names.digest(text));
        Machine.disk().replace(file, Bytes.utf8(text).array());
        return file.toString();
    }

    String run(String yaml) {
        return commands.done("flow run " + file(yaml));
    }

    void awaitStatus(String pipeline, String regex) {
        commands.until("flow show " + pipeline, regex);
    }

    void topics(String... names) {
        Stream.of(names).forEach(name -> commands.done("kafka topic create " + name + " --partitions 1"));
    }

    /** Single quotes stand for double quotes, here and in {@link #messages}. */
    void produce(String topic, String... messages) {
        commands.pipe(String.join("\n", messages).replace('\'', '"') + "\n", "kafka", "topic", "produce", topic);
    }

    List<String> messages(String topic) {
        return commands.done("kafka topic consume " + topic)
                .replace('"', '\'')
                .lines()
                .toList();
    }

    List<String> awaitMessages(String topic, int count) {
        return await(
                count + " messages in " + topic,
                () -> {
                    LockSupport.parkNanos(Duration.ofMillis(400).toNanos());
                    return messages(topic);
                },
                messages -> messages.size() >= count);
    }

    int post(String path, String body) {
        return Http.post(cluster.port(0, "flow"), path, body.replace('\'', '"')).statusCode();
    }

    void upload(String object, String content) {
        commands.done("files cp " + file(content) + " s3://" + object);
    }

    ProcessHandle worker(String pipeline) {
        // ProcessHandle truncates a long command line, but this option is near its beginning.
        String folder = cluster.dataFolder(0).resolve("flow").resolve(pipeline) + " ";
        return ProcessHandle.current()
                .children()
                .filter(each -> each.info().commandLine().orElse("").contains(folder))
                .findFirst()
                .orElseThrow();
    }

    void killWorker(String pipeline) {
        ProcessHandle worker = worker(pipeline);
        worker.destroyForcibly();
        worker.onExit().join();
    }

    /** Also prints the workers' logs, for a test that has failed. */
    void pauseAll() {
        commands.done("flow list")
                .lines()
                .skip(1)
                .filter(line -> !line.matches("\\S+ +(paused|stopped|packaged).*"))
                .map(line -> line.split(" ", 2)[0])
                .forEach(name -> {
                    System.out.println(commands.done("flow show " + name) + commands.done("flow logs " + name));
                    commands.done("flow pause --no-wait " + name);
                });
    }

    @Override
    public void close() {
        cluster.close();
    }
}
