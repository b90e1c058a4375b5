package meridian.chaos.load.application;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import meridian.chaos.Product;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.chaos.host.Command;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Workload;
import meridian.chaos.load.WorkloadContext;
import meridian.command.ApiCall;
import meridian.command.Failure;
import meridian.server.Json;
import meridian.testkit.Await;

/** What the workloads of this package share: a folder, the product's command as root, and clients that loop. */
abstract class ApplicationWorkload implements Workload {
    static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(400);

    final WorkloadContext stage;

    /** The name of its application or pipeline, which is new in each round. */
    final String application;

    /** It is beside the nodes' folders. */
    final Path folder;

    private final List<Thread> clients = new CopyOnWriteArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean over;

    ApplicationWorkload(WorkloadContext stage) {
        this.stage = stage;
        this.application = stage.everything().replace('/', '-') + stage.name();
        this.folder = Folders.create(
                node(0).data().resolve("../../..").resolve(application).normalize());
    }

    final Endpoint node(int index) {
        return stage.endpoints().get(index);
    }

    final List<String> commandLine(Endpoint node, String words, String... more) {
        List<String> arguments = new ArrayList<>(List.of(words.split(" ", -1)));
        arguments.addAll(List.of(more));
        arguments.addAll(node.options());
        arguments.addAll(List.of("--user", "root"));
        List<String> line = new ArrayList<>(List.of("env", "MERIDIAN_PASSWORD=" + Endpoint.ROOT_PASSWORD));
        line.addAll(Product.installed().command(arguments));
        return line;
    }

    /** Runs the product's command, and returns its output. */
    final String meridian(String words, String... more) {
        return new Command(commandLine(node(0), words, more), "", COMMAND_TIMEOUT).run();
    }

    /** Returns the response; empty if the node is down, has no leader or refuses. */
    static <Q, R> Optional<R> ask(Endpoint node, ApiCall<Q, R> call, Q request) {
        try {
            return Optional.of(call.send(node.api(), request, REQUEST_TIMEOUT));
        } catch (Failure _) {
            return Optional.empty();
        }
    }

    static JsonNode json(String text) {
        try {
            return Json.MAPPER.readTree(text);
        } catch (IOException e) {
            throw new ChaosFailure("This is not JSON: " + text, e);
        }
    }

    /** Starts a client that repeats the step until the workload stops. */
    final void repeat(Duration pause, Runnable step) {
        Thread client = Thread.ofPlatform()
                .daemon()
                .uncaughtExceptionHandler((_, failure) -> failures.add(failure))
                .start(() -> {
                    while (!over) {
                        step.run();
                        Threads.sleep(pause);
                    }
                });
        clients.add(client);
    }

    /** Polls until there is a result, or a client has failed. */
    final <T> T await(String what, Supplier<Optional<T>> result) {
        return Await.present(what, TIMEOUT, () -> {
            requireNoFailure();
            Optional<T> found = result.get();
            if (found.isEmpty()) {
                Threads.sleep(Duration.ofMillis(150));
            }
            return found;
        });
    }

    final void until(String what, Supplier<Boolean> condition) {
        await(what, () -> Optional.of(true).filter(_ -> condition.get()));
    }

    private void requireNoFailure() {
        Throwable failure = failures.peek();
        if (failure != null) {
            throw new ChaosFailure("A client of " + name() + " has failed: " + failure, failure);
        }
    }

    static Finding finding(String checker, List<String> violations) {
        return new Finding(
                checker, String.join("; ", violations.stream().limit(10).toList()));
    }

    @Override
    public final String name() {
        return stage.name();
    }

    @Override
    public void stop() {
        over = true;
        Threads.join(clients);
        requireNoFailure();
    }

    @Override
    public void close() {
        over = true;
    }
}
