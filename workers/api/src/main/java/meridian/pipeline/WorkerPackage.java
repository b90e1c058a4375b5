package meridian.pipeline;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.server.Refusal;
import meridian.server.sandbox.Sandbox;

/** The folder that {@code workers/assemble} creates. */
public record WorkerPackage(Disk disk, Path home) {
    public boolean isInstalled() {
        return disk.exists(home.resolve("class-path"));
    }

    public void requireInstalled(String node) {
        if (!isInstalled()) {
            throw new Refusal(
                    REFUSED,
                    "The workers are not installed on " + node
                            + ". Unpack the package meridian-flow into its installation. In a clone of the repository, run `./meridian build --workers` and restart the nodes.");
        }
    }

    /**
     * Returns a worker's command, and lets its sandbox read the package.
     *
     * @param classPath the file that lists the jars
     */
    public List<String> command(Sandbox sandbox, String classPath, String mainClass, List<String> options) {
        Path runtime = disk.exists(home.resolve("runtime"))
                ? home.resolve("runtime")
                : Path.of(System.getProperty("java.home"));
        List<Path> entries = Bytes.wrap(disk.read(home.resolve(classPath)))
                .toUtf8()
                .lines()
                .map(home::resolve)
                .toList();
        sandbox.read(home).read(runtime);
        entries.stream().filter(entry -> !entry.normalize().startsWith(home)).forEach(sandbox::read);
        String jars = entries.stream().map(Path::toString).collect(Collectors.joining(":"));
        return Stream.of(
                        List.of(runtime.resolve("bin/java").toString(), "@" + home.resolve("worker.options")),
                        options,
                        List.of("-cp", jars, mainClass))
                .flatMap(List::stream)
                .toList();
    }
}
