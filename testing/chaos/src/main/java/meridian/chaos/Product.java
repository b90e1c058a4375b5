package meridian.chaos;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.host.Mechanisms;
import meridian.cli.local.Installation;
import meridian.main.Components;

/**
 * The installed product under test.
 *
 * @param home the source folder
 * @param build where the launcher assembled it
 */
public record Product(Path home, Path build) {
    private static final Path OWN = Path.of("testing", "chaos", "target");
    private static final Path CURRENT_BUILD = Path.of("target", "builds", "current");
    private static final String LAUNCHER = "meridian";

    /** Several nodes share a small machine with other work. */
    private static final List<String> SMALL = List.of(
            "-XX:TieredStopAtLevel=1",
            // On saturated processors a single compiler thread falls behind, and hot methods stay interpreted.
            "-XX:CICompilerCount=8",
            "-XX:-UseDynamicNumberOfCompilerThreads",
            // The default with both compilers. The 48 MB of C1 alone trigger full collections during warm-up.
            "-XX:ReservedCodeCacheSize=240m");

    /** As set by the launcher; otherwise its newest build, which {@code ./meridian test} updates first. */
    public static Product installed() {
        Path start = Path.of(System.getProperty("meridian.home", "")).toAbsolutePath();
        for (Path folder = start; folder != null; folder = folder.getParent()) {
            if (Files.isExecutable(folder.resolve(LAUNCHER))) {
                return new Product(
                        folder,
                        Optional.ofNullable(System.getProperty("meridian.build"))
                                .map(Path::of)
                                .orElse(folder.resolve(CURRENT_BUILD)));
            }
        }
        throw new ChaosFailure("There is no launcher '" + LAUNCHER + "' in " + start
                + " or above it: start this by ./meridian chaos, or from within the sources.");
    }

    /** Returns the newest build in the sources of another version. */
    static Product builtIn(Path home) {
        Path build = home.toAbsolutePath().resolve(CURRENT_BUILD);
        if (!Files.isDirectory(build)) {
            throw new ChaosFailure("There is no build in " + home + ": run ./meridian build there.");
        }
        return new Product(home.toAbsolutePath(), build);
    }

    /** Probes this machine's fault mechanisms, in a private folder. */
    Mechanisms probe() {
        String own = "probe-" + ProcessHandle.current().pid();
        return Mechanisms.probe(home.resolve(OWN).resolve(own));
    }

    /** How the product's own command is started. */
    public List<String> command(List<String> arguments) {
        return new Installation(home, build, Components.ALL).command(arguments);
    }

    /** @param scratch where the process may put temporary files */
    List<String> node(Path configuration, Path scratch, List<String> heap) {
        List<String> options = new ArrayList<>(SMALL);
        options.addAll(heap);
        options.add("-Djava.io.tmpdir=" + scratch);
        return new Installation(home, build, Components.ALL).node(options, configuration);
    }
}
