package meridian.bench.time;

import java.nio.file.Path;
import java.util.List;
import meridian.base.Address;
import meridian.bench.BenchFailure;
import meridian.bench.MeridianSystem;
import meridian.bench.RunningSystem;
import meridian.bench.SystemUnderTest;
import meridian.bench.process.Folders;
import meridian.bench.process.FreePorts;

/** One Meridian node that synchronises to a chronyd and serves its time. */
final class MeridianTimeSystem implements SystemUnderTest {
    private static final int NODES = 1;

    private final Path home;
    private final Path scratch;
    private final SystemUnderTest source;

    /** @param source the node's time server */
    MeridianTimeSystem(Path home, Path scratch, SystemUnderTest source) {
        this.home = home;
        this.scratch = scratch;
        this.source = source;
    }

    @Override
    public String name() {
        return MeridianSystem.NAME;
    }

    @Override
    public boolean onJvm() {
        return true;
    }

    @Override
    public String version() {
        return new MeridianSystem(home, scratch, NODES, "").version();
    }

    @Override
    public RunningSystem start(Path folder) {
        RunningSystem requested = source.start(Folders.create(folder.resolve("source")));
        try {
            Address listen = FreePorts.find(1).getFirst();
            String settings = settings(requested.endpoints().getFirst(), listen);
            return new Both(listen, requested, new MeridianSystem(home, scratch, NODES, settings).start(folder));
        } catch (BenchFailure e) {
            requested.close();
            throw e;
        }
    }

    /** chronyd has no rate limit, so the node's is set unreachably high. */
    private static String settings(Address source, Address listen) {
        return String.join(
                "\n",
                "time:",
                "  servers: ['" + source + "']",
                "  poll-min: 2s",
                "  poll-max: 64s",
                "  listen: " + listen,
                "  answers-per-second: " + Integer.MAX_VALUE,
                "");
    }

    /** The measured node, and its time server. */
    private record Both(Address listen, RunningSystem source, RunningSystem node) implements RunningSystem {
        @Override
        public List<Address> endpoints() {
            return List.of(listen);
        }

        @Override
        public void requireAlive() {
            source.requireAlive();
            node.requireAlive();
        }

        @Override
        public List<Long> processIds() {
            return node.processIds();
        }

        @Override
        public void close() {
            try (RunningSystem _ = source) {
                node.close();
            }
        }
    }
}
