package meridian.cli.dev;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.base.Poll;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.HttpJson;
import meridian.command.PasswordSource;
import meridian.command.Screen;
import meridian.node.NodeConfig;
import meridian.node.NodeProcess;
import org.jspecify.annotations.Nullable;

/** One run of a development node in this process, and of the command that uses it. */
final class DevRun {
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TERMINATE_AFTER = Duration.ofSeconds(3);
    private static final Duration KILL_AFTER = Duration.ofSeconds(5);

    /** As in a shell. */
    private static final int COMMAND_NOT_FOUND = 127;

    private final DevPlan plan;
    private final List<String> command;
    private final Screen screen;
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private @Nullable Process child;

    /** @param command empty to run until the process is stopped */
    DevRun(DevPlan plan, List<String> command, Screen screen) {
        this.plan = plan;
        this.command = command;
        this.screen = screen;
    }

    /** Returns the command's exit code, or 1 if the node failed. */
    int run(NodeConfig config, Seeding seeding, Runnable announce) {
        NodeProcess node = new NodeProcess(config, System.err, false);
        node.onSignal(() -> {
            // Ctrl-C also reaches the command, whose cleanup may need the node.
            awaitCommand(TERMINATE_AFTER);
            stopCommand();
        });
        seeding.done()
                .thenRunAsync(
                        () -> {
                            awaitAdminPort();
                            announce.run();
                            startCommand();
                        },
                        Thread::startVirtualThread)
                .exceptionally(this::fail);
        exitCode.thenRun(node::stop);
        exitCode.complete(node.run(plan.file()));
        stopCommand();
        return exitCode.join();
    }

    private @Nullable Void fail(Throwable failure) {
        if (!(failure.getCause() instanceof CancellationException)) {
            screen.remark(String.valueOf(
                    Objects.requireNonNullElse(failure.getCause(), failure).getMessage()));
            exitCode.complete(ExitCode.FAILED);
        }
        return null;
    }

    /** It opens after all components have started. */
    private void awaitAdminPort() {
        String url = "http://" + plan.admin().connectable() + "/ready";
        if (!Poll.until(ADMIN_TIMEOUT, () -> HttpJson.get(url, ADMIN_TIMEOUT).isPresent())) {
            throw new Failure(url + " does not report that the node is ready.");
        }
    }

    private synchronized void startCommand() {
        if (command.isEmpty() || exitCode.isDone()) {
            return;
        }
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        // They are for another cluster.
        builder.environment().keySet().removeAll(PasswordSource.VARIABLES);
        builder.environment().putAll(plan.variables());
        try {
            child = builder.start();
            child.onExit().thenAccept(process -> exitCode.complete(process.exitValue()));
        } catch (IOException e) {
            screen.remark(String.valueOf(e.getMessage()));
            exitCode.complete(COMMAND_NOT_FOUND);
        }
    }

    private synchronized void awaitCommand(Duration timeout) {
        if (child != null) {
            child.onExit()
                    .completeOnTimeout(child, timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private synchronized void stopCommand() {
        if (child != null) {
            List<ProcessHandle> all = Stream.concat(Stream.of(child.toHandle()), child.descendants())
                    .toList();
            all.forEach(ProcessHandle::destroy);
            awaitCommand(KILL_AFTER);
            all.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
