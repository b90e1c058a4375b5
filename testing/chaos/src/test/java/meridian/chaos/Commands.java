package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import meridian.base.Bytes;
import meridian.chaos.Experiment.Setting;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.load.Reply;
import meridian.chaos.load.StoreClient;
import meridian.testkit.Await;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;
import org.jspecify.annotations.Nullable;

/** Runs of the command line next to a cluster, and what they leave in it. */
final class Commands {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration RESPONSE = Duration.ofSeconds(10);

    private Commands() {}

    static List<Bytes> keys(Setting setting, String prefix) {
        try (StoreClient client = new StoreClient(anyRunning(setting).place().endpoint())) {
            return client.keys(Bytes.utf8(prefix));
        }
    }

    static void delete(Setting setting, Bytes key) {
        try (StoreClient client = new StoreClient(anyRunning(setting).place().endpoint())) {
            Reply<Output> reply = client.request(new Input.Delete(key), RESPONSE);
            assertThat(reply)
                    .isInstanceOfSatisfying(
                            Reply.Responded.class,
                            responded -> assertThat(responded.response()).isEqualTo(new Output.Changed(true)));
        }
    }

    private static NodeProcess anyRunning(Setting setting) {
        return setting.cluster().nodes().stream()
                .filter(NodeProcess::isRunning)
                .findFirst()
                .orElseThrow();
    }

    /** A FIFO whose opening signals a command to continue. */
    static Path fifo(Setting setting, String name) {
        Path fifo = setting.folder().resolve(name);
        start(new ProcessBuilder("mkfifo", fifo.toString())).awaitExit();
        return fifo;
    }

    static void open(Setting setting, String fifo) {
        start(new ProcessBuilder("sh", "-c", "echo > " + setting.folder().resolve(fifo)))
                .awaitExit();
    }

    static Command run(Setting setting, String name, String... arguments) {
        String endpoints = setting.cluster().nodes().stream()
                .map(node -> node.place().client().toString())
                .collect(Collectors.joining(","));
        List<String> line = new ArrayList<>(List.of(arguments[0]));
        line.add("--endpoints");
        line.add(endpoints);
        line.addAll(List.of(arguments).subList(1, arguments.length));
        File output = setting.folder().resolve(name + ".out").toFile();
        return start(new ProcessBuilder(Product.installed().command(line))
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(output));
    }

    private static Command start(ProcessBuilder builder) {
        try {
            return new Command(builder.start(), builder.redirectOutput().file());
        } catch (IOException e) {
            throw new ChaosFailure("Cannot run " + builder.command() + ": " + e.getMessage(), e);
        }
    }

    /** A process that ends by itself, or is stopped by the test. */
    record Command(Process process, @Nullable File file) {
        String output() {
            return file == null ? "" : Folders.read(file.toPath());
        }

        void awaitOutput() {
            Await.until(process + " says something", TIMEOUT, () -> !output().isEmpty());
        }

        boolean isAlive() {
            return process.isAlive();
        }

        int awaitExit() {
            try {
                if (!process.waitFor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                    throw new ChaosFailure(process + " did not end; it said: " + output());
                }
                return process.exitValue();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ChaosFailure("Interrupted.", e);
            } finally {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }
    }
}
