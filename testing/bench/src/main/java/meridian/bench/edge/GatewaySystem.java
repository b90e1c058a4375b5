package meridian.bench.edge;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.bench.BenchFailure;
import meridian.bench.RunningSystem;
import meridian.bench.SystemUnderTest;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Cores;
import meridian.bench.process.Folders;
import meridian.bench.process.FreePorts;

/** A gateway on a core of its own, with an origin behind it that does not count. */
record GatewaySystem(Gateway gateway, Nginx nginx, Certificate certificate) implements SystemUnderTest {
    @Override
    public String name() {
        return gateway.name();
    }

    @Override
    public String version() {
        return gateway.version();
    }

    @Override
    public boolean onJvm() {
        return gateway.onJvm();
    }

    @Override
    public RunningSystem start(Path folder) {
        Origin origin = Origin.start(nginx, Folders.create(folder.resolve("origin")));
        try {
            Address listen = FreePorts.findPattern(Stream.of(ListenerKind.values())
                            .map(ListenerKind::offset)
                            .toList())
                    .getFirst();
            List<String> command = Cores.ofServer(gateway.command(listen, origin, certificate, folder));
            Path log = folder.resolve("gateway.log");
            return new Running(listen, origin, ChildProcess.start(command, _ -> true, Map.of(), log));
        } catch (BenchFailure e) {
            origin.close();
            throw e;
        }
    }

    private record Running(Address listen, Origin origin, ChildProcess gateway) implements RunningSystem {
        @Override
        public List<Address> endpoints() {
            return List.of(listen);
        }

        @Override
        public void requireAlive() {
            origin.process().requireAlive();
            gateway.requireAlive();
        }

        /** The process that we started, and its workers if it has any. */
        @Override
        public List<Long> processIds() {
            Stream<Long> workers = ProcessHandle.of(gateway.id()).stream()
                    .flatMap(ProcessHandle::descendants)
                    .map(ProcessHandle::pid);
            return Stream.concat(Stream.of(gateway.id()), workers).toList();
        }

        @Override
        public void close() {
            try (Origin _ = origin) {
                gateway.close();
            }
        }
    }
}
