package meridian.chaos;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import meridian.base.Invariant;
import meridian.base.NodeId;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.host.ChildLauncher;
import org.jspecify.annotations.Nullable;

/** A node process that can be started, stopped, killed and paused. */
public final class NodeProcess {
    private static final Duration EXIT_MAX = Duration.ofSeconds(30);
    private static final Pattern WORKER = Pattern.compile("telemetry-worker|tmpdir=\\S*/flow/");

    private final NodeLayout place;
    private final List<String> command;

    /** Starts the version before an upgrade; empty in a run without one. */
    private final List<String> oldCommand;

    private final Site site;
    private @Nullable Process process;
    private boolean old;
    private boolean downgraded;
    private boolean paused;
    private boolean reported;

    NodeProcess(NodeLayout place, List<String> command, List<String> oldCommand, Site site) {
        this.place = place;
        this.command = command;
        this.oldCommand = oldCommand;
        this.old = !oldCommand.isEmpty();
        this.site = site;
    }

    public NodeId id() {
        return place.id();
    }

    public NodeLayout place() {
        return place;
    }

    /** Returns at once; it may take a while until the node serves, or refuses to start. */
    public synchronized void start() {
        Invariant.check(!isRunning(), "%s runs already", id());
        Folders.delete(place.scratch());
        Folders.create(place.scratch());
        try {
            process = ChildLauncher.start(new ProcessBuilder(site.command(place, old ? oldCommand : command))
                    .directory(place.folder().toFile())
                    .redirectInput(new File("/dev/null"))
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.appendTo(place.output().toFile())));
        } catch (IOException e) {
            throw new ChaosFailure("Cannot start " + id() + ": " + e.getMessage(), e);
        }
        reported = false;
    }

    public synchronized boolean runsOldVersion() {
        return old;
    }

    /** Takes effect at its next start. */
    public synchronized void useOldVersion(boolean use) {
        old = use;
        downgraded |= use;
    }

    public synchronized boolean wasDowngraded() {
        return downgraded;
    }

    /** Returns whether it is running, and has started all its components. */
    public boolean hasStarted() {
        return isRunning() && !place.endpoint().ownerSecret().isEmpty();
    }

    /** Starts it unless it is running. */
    public synchronized void ensureStarted() {
        if (!isRunning()) {
            start();
        }
    }

    synchronized long pid() {
        return Objects.requireNonNull(process, "started").pid();
    }

    public synchronized boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Returns its child processes that run telemetry or a pipeline. */
    public synchronized List<ProcessHandle> workers() {
        return Objects.requireNonNull(process, "started")
                .descendants()
                .filter(child ->
                        WORKER.matcher(child.info().commandLine().orElse("")).find())
                .toList();
    }

    /** Throws if the node exited without being stopped by us. */
    public synchronized void requireNoCrash() {
        if (process != null && !process.isAlive() && !reported) {
            throw new ChaosFailure(id() + " exited unexpectedly with code " + process.exitValue()
                    + "; its last output was: " + lastWords());
        }
    }

    /** SIGKILL. */
    public synchronized void kill() {
        if (process != null) {
            reported |= process.isAlive();
            process.destroyForcibly();
            awaitExit();
        }
    }

    /** SIGTERM: a graceful shutdown. */
    public synchronized void stop() {
        if (process != null) {
            reported |= process.isAlive();
            process.destroy();
            awaitExit();
        }
    }

    /** SIGSTOP. */
    public synchronized void pause() {
        signal("STOP");
        paused = true;
    }

    /** SIGCONT. */
    public synchronized void resume() {
        signal("CONT");
        paused = false;
    }

    public synchronized boolean isPaused() {
        return paused;
    }

    /** The exit code of a node that exits by itself, such as one that refuses to start. */
    public int awaitExit() {
        Process ending = Optional.ofNullable(process).orElseThrow(() -> new ChaosFailure(id() + " was never started."));
        try {
            if (!ending.waitFor(EXIT_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new ChaosFailure(id() + " did not end within " + EXIT_MAX.toSeconds() + " s.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ChaosFailure("Interrupted while waiting for " + id(), e);
        }
        paused = false;
        return ending.exitValue();
    }

    /** Deletes all its data, like a lost disk. It must not be running. */
    public void wipe() {
        Invariant.check(!isRunning(), "%s still uses its folder", id());
        site.wipe(place);
    }

    /** Copies its data, with the files' owners. It must not be running. */
    public void takeSnapshot() {
        copy(place.data(), place.snapshot());
    }

    /** Replaces its data with the snapshot. It must not be running. */
    public void revertToSnapshot() {
        copy(place.snapshot(), place.data());
        Folders.delete(place.snapshot());
    }

    void copy(Path from, Path to) {
        Invariant.check(!isRunning(), "%s still uses its folder", id());
        Folders.delete(to);
        run("sh", "-ec", "cp -a \"$1\" \"$2\"; sync -f \"$2\"", "sh", from.toString(), to.toString());
    }

    /** Its standard output and error, across all restarts. */
    public String output() {
        return Folders.read(place.output());
    }

    public String lastWords() {
        return output().lines().reduce("", (_, line) -> line);
    }

    private void signal(String name) {
        Process target = Optional.ofNullable(process)
                .orElseThrow(() -> new ChaosFailure(id() + " does not run, it cannot get SIG" + name));
        run("kill", "-" + name, Long.toString(target.pid()));
    }

    private void run(String... command) {
        try {
            if (new ProcessBuilder(command).start().waitFor() != 0) {
                throw new ChaosFailure(String.join(" ", command) + " failed for " + id());
            }
        } catch (IOException e) {
            throw new ChaosFailure("Cannot run " + command[0] + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ChaosFailure("Interrupted.", e);
        }
    }
}
