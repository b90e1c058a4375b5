package meridian.bench.cache;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import meridian.base.Address;
import meridian.bench.Lines;
import meridian.bench.Members;
import meridian.bench.RunningSystem;
import meridian.bench.SystemUnderTest;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.FreePorts;

/** One redis-server without snapshots; its append-only file, if any, is fsynced every second. */
record RedisSystem(Path binary, boolean appendOnly) implements SystemUnderTest {
    static final String NAME = "redis";

    private static final Duration VERSION_WAIT_MAX = Duration.ofSeconds(10);

    static RedisSystem installed(boolean appendOnly) {
        return new RedisSystem(Binaries.installed("redis-server", "redis-server"), appendOnly);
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
                        "Redis server v=",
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
                List.of(listen), _ -> ChildProcess.start(command, _ -> true, Map.of(), folder.resolve("redis.log")));
    }
}
