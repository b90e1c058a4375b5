package meridian.bench.cache;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import meridian.base.Address;
import meridian.bench.BenchFailure;
import meridian.bench.Lines;
import meridian.bench.Members;
import meridian.bench.RunningSystem;
import meridian.bench.SystemUnderTest;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.FreePorts;

/** One valkey-server without snapshots; its append-only file, if any, is fsynced every second. */
record ValkeySystem(Path binary, boolean appendOnly) implements SystemUnderTest {
    static final String NAME = "valkey";

    private static final Duration VERSION_WAIT_MAX = Duration.ofSeconds(10);

    static ValkeySystem installed(boolean appendOnly) {
        return Binaries.find("valkey-server", Binaries.searchPath())
                .map(binary -> new ValkeySystem(binary, appendOnly))
                .orElseThrow(
                        () -> new BenchFailure(
                                "valkey-server is not on the PATH: install it, for example with `micromamba install -c conda-forge valkey-server`."));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean onJvm() {
        return false;
    }

    @Override
    public String version() {
        return Lines.behind(
                        "Valkey server v=",
                        ChildProcess.output(List.of(binary.toString(), "--version"), VERSION_WAIT_MAX))
                .map(rest -> rest.replaceAll(" .*", ""))
                .orElse("unknown");
    }

    @Override
    public RunningSystem start(Path folder) {
        Address listen = FreePorts.find(1).getFirst();
        List<String> command = List.of(
                binary.toString(),
                "--port",
                Integer.toString(listen.port()),
                "--save",
                "",
                "--appendonly",
                appendOnly ? "yes" : "no",
                "--appendfsync",
                "everysec",
                "--dir",
                folder.toString());
        return Members.start(
                List.of(listen), _ -> ChildProcess.start(command, _ -> true, Map.of(), folder.resolve("valkey.log")));
    }
}
