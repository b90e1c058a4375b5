package meridian.run.local;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.run.Origin;
import meridian.run.ProcessSpec;
import meridian.run.ProcessTemplate;
import meridian.server.Refusal;

/** Runs container images through the command line that Podman and Docker have in common. */
final class Containers {
    private static final Duration PULL_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int OUTPUT_BYTES_MAX = 16 << 10;

    /** Variables go through a pipe: as arguments all users could read them, and in its own environment they would control the runtime. */
    private static final String WITH_VARIABLES = """
            _variables=$_VARIABLES; unset _VARIABLES
            exec "$@" <<END
            $_variables
            END
            """;

    private final ProcessConfig config;
    private final Disk disk;

    Containers(ProcessConfig config, Disk disk) {
        this.config = config;
        this.disk = disk;
    }

    boolean isInstalled() {
        return Stream.of(Machine.variable("PATH").orElse("").split(":"))
                .anyMatch(folder -> disk.exists(Path.of(folder).resolve(config.containerRuntime())));
    }

    /** Returns a reference that always names the image which the tag names now. An image of {@code localhost/} is not pulled. */
    String pin(String image) throws InterruptedException {
        boolean hasDigest = image.contains("@");
        if (!image.startsWith("localhost/")) {
            var _ = run(PULL_TIMEOUT, "pull", "--quiet", image);
        }
        String repository = Origin.repositoryOf(image);
        List<String> names = List.of(
                run(TIMEOUT, "image", "inspect", "--format", "{{.Id}}{{range .RepoDigests}} {{.}}{{end}}", image)
                        .split("\\s+"));
        if (hasDigest) {
            // A runtime finds an image by its digest alone, also if the node has it only from another application's
            // repository.
            Refusal.unless(
                    names.contains(repository + image.substring(image.indexOf('@'))),
                    REFUSED,
                    repository + " has no image with this digest");
            return image;
        }
        // Docker has no digest for an image that was built locally, only its id.
        return names.stream()
                .filter(name -> name.startsWith(repository + "@"))
                .min(Comparator.naturalOrder())
                .orElse(names.getFirst());
    }

    /** Pulls the image unless the node has it, so that the download does not count as the instance's start. */
    void fetch(String image) throws InterruptedException {
        try {
            var _ = run(TIMEOUT, "image", "inspect", "--format", "{{.Id}}", image);
        } catch (Refusal _) {
            var _ = run(PULL_TIMEOUT, "pull", "--quiet", image);
        }
    }

    /**
     * Returns the command that runs a container, whose variables {@link #passVariables} adds.
     *
     * @param files a folder that the container can read, at the same path
     */
    List<String> command(String name, ProcessTemplate template, Path files, List<String> arguments) {
        ProcessSpec.Allowance allowance = template.spec().limits().sandbox();
        List<String> command =
                new ArrayList<>(List.of("sh", "-c", WITH_VARIABLES, "sh", config.containerRuntime(), "run", "--rm"));
        BiConsumer<String, Object> option = (key, value) -> command.add(key + "=" + value);
        option.accept("--name", name);
        option.accept("--network", "host");
        option.accept("--env-file", "/dev/stdin");
        option.accept("--volume", files + ":" + files + ":ro");
        // The node keeps the output, without its secrets.
        option.accept("--log-driver", "none");
        option.accept("--stop-timeout", 0);
        option.accept("--security-opt", "no-new-privileges");
        // It shares the node's network.
        option.accept("--cap-drop", "NET_RAW");
        option.accept("--cap-drop", "NET_BIND_SERVICE");
        option.accept("--pids-limit", allowance.tasks());
        Capacity need = Capacity.neededBy(template);
        if (need.memoryBytes() > 0) {
            option.accept("--memory", need.memoryBytes());
        }
        if (need.milliCpus() > 0) {
            option.accept("--cpus", allowance.cpus());
        }
        allowance.read().forEach(path -> option.accept("--volume", path + ":" + path + ":ro"));
        allowance.write().forEach(path -> option.accept("--volume", path + ":" + path));
        command.addAll(config.containerOptions());
        command.add(template.image().orElseThrow());
        command.addAll(arguments);
        return command;
    }

    static void passVariables(ProcessBuilder builder, Map<String, String> variables) {
        variables.forEach(
                (name, value) -> Refusal.unless(
                        !value.contains("\n") && !value.contains("\r"),
                        INVALID,
                        "the value of " + name
                                + " has several lines, which a container runtime cannot pass: encode it, for example in Base64"));
        builder.environment()
                .put(
                        "_VARIABLES",
                        variables.entrySet().stream()
                                .map(each -> each.getKey() + "=" + each.getValue())
                                .collect(Collectors.joining("\n")));
    }

    /** Returns the size of what a container has written to its own file system; 0 if it does not run. */
    long writtenBytes(String name) {
        try {
            return Long.parseLong(run(TIMEOUT, "container", "inspect", "--size", "--format", "{{.SizeRw}}", name));
        } catch (Refusal | NumberFormatException _) {
            return 0;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return 0;
        }
    }

    /** Returns the command that kills a container. Killing the runtime's process does not. */
    List<String> removal(String name) {
        return List.of(config.containerRuntime(), "rm", "--force", name);
    }

    void remove(String name) {
        try {
            var _ = run(TIMEOUT, "rm", "--force", name);
        } catch (Refusal _) {
            // It has removed itself.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the last line of its output. */
    private String run(Duration timeout, String... arguments) throws InterruptedException {
        List<String> command = Stream.concat(Stream.of(config.containerRuntime()), Stream.of(arguments))
                .toList();
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            try {
                Refusal.unless(process.waitFor(timeout), REFUSED, String.join(" ", command) + " has timed out");
                String last = Bytes.wrap(process.getInputStream().readNBytes(OUTPUT_BYTES_MAX))
                        .toUtf8()
                        .lines()
                        .reduce("", (_, next) -> next);
                Refusal.unless(process.exitValue() == 0, REFUSED, String.join(" ", command) + " has failed: " + last);
                return last;
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            throw new Refusal(REFUSED, "failed to run " + config.containerRuntime() + ": " + e.getMessage(), e);
        }
    }
}
