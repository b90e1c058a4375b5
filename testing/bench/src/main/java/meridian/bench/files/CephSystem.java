package meridian.bench.files;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.bench.RunningSystem;
import meridian.bench.SystemUnderTest;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.FreePorts;

/** Debian's Ceph, with three replicas. */
record CephSystem(Path home) implements SystemUnderTest {
    static final String NAME = "radosgw";
    private static final Duration START_MAX = Duration.ofMinutes(5);

    CephSystem {
        if (!Files.exists(Path.of("/usr/bin/radosgw"))) {
            throw new BenchFailure("Ceph is not installed: apt install radosgw ceph-mon ceph-osd");
        }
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
        return ChildProcess.output(List.of(NAME, "--version"), START_MAX)
                .findFirst()
                .orElse("unknown");
    }

    @Override
    public RunningSystem start(Path folder) {
        List<Address> ports = FreePorts.find(2);
        return new Daemons(
                folder,
                ports.subList(1, 2),
                ChildProcess.start(
                        List.of(
                                home.resolve("testing/bench/src/main/launch/ceph")
                                        .toString(),
                                folder.toString(),
                                Integer.toString(ports.getFirst().port()),
                                Integer.toString(ports.getLast().port())),
                        _ -> true,
                        Map.of(),
                        folder.resolve("start.log")));
    }

    private record Daemons(Path folder, List<Address> endpoints, ChildProcess script) implements RunningSystem {
        @Override
        public void requireAlive() {
            script.requireNoFailure();
        }

        @Override
        public List<Long> processIds() {
            return Machine.disk().list(folder).stream()
                    .filter(file -> file.toString().endsWith(".pid"))
                    .map(file -> Long.parseLong(
                            Bytes.wrap(Machine.disk().read(file)).toUtf8().strip()))
                    .toList();
        }

        @Override
        public void close() {
            script.close();
            processIds().forEach(id -> ProcessHandle.of(id).ifPresent(ProcessHandle::destroyForcibly));
        }
    }
}
