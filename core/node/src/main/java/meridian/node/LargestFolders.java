package meridian.node;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Environment;

/** Measures the node's folders while its disk is nearly full, so that the warning can name the one that fills it. */
final class LargestFolders {
    /** The console warns from a tenth on, and the result should be there by then. */
    private static final double FREE_SHARE = 0.15;

    private static final Duration AGE_MAX = Duration.ofMinutes(5);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int SHOWN = 3;

    private final NodeConfig config;
    private final Environment ports;
    private volatile List<Folder> largest = List.of();
    private long measuredNanos;

    /** @param path only as deep as a component's folder, since the status needs no login and must name no application */
    record Folder(String path, long bytes) {}

    LargestFolders(NodeConfig config, Environment ports) {
        this.config = config;
        this.ports = ports;
    }

    List<Folder> get() {
        return largest;
    }

    void update() throws InterruptedException {
        Disk disk = ports.disk();
        Disk.Space space = disk.space(config.node().data());
        if (space.free() > FREE_SHARE * space.total()) {
            largest = List.of();
            return;
        }
        if (!largest.isEmpty() && ports.ticker().since(measuredNanos).compareTo(AGE_MAX) < 0) {
            return;
        }
        List<String> command = new ArrayList<>(List.of("nice", "du", "-sxk", "--"));
        disk.list(config.node().data()).forEach(each -> command.add(each.toString()));
        config.components().stream()
                .flatMap(each -> each.privateFolders().stream())
                .filter(folder -> disk.exists(folder) && disk.space(folder).total() == space.total())
                .forEach(folder -> command.add(folder.toString()));
        largest = run(command)
                .lines()
                .map(line -> line.split("\t", 2))
                .filter(words -> words.length == 2)
                .map(words -> new Folder(words[1], Long.parseLong(words[0]) << 10))
                .sorted(Comparator.comparingLong(Folder::bytes).reversed())
                .limit(SHOWN)
                .toList();
        measuredNanos = ports.ticker().nanos();
    }

    /** Its output is a few lines, which fit into the pipe. It leaves out what this user cannot read. */
    private static String run(List<String> command) throws InterruptedException {
        try {
            Process du = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                return du.waitFor(TIMEOUT)
                        ? Bytes.wrap(du.getInputStream().readAllBytes()).toUtf8()
                        : "";
            } finally {
                du.destroyForcibly();
            }
        } catch (IOException _) {
            return "";
        }
    }
}
