package meridian.bench.process;

import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three nodes on the usual ports, as {@code meridian up} starts them. */
public record LocalCluster(Path home, Path data) {
    /** Returns the output of a command that must succeed. */
    public String run(String line) {
        return ChildProcess.output(
                        Stream.concat(
                                        Stream.of(
                                                "env",
                                                "MERIDIAN_DATA=" + data,
                                                home.resolve("meridian").toString()),
                                        Stream.of(line.split(" ")))
                                .toList(),
                        Duration.ofMinutes(3))
                .collect(Collectors.joining("\n"));
    }
}
