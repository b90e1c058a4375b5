package meridian.chaos.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.chaos.base.ChaosFailure;
import org.jspecify.annotations.Nullable;

/** A simulated machine for one node: an address, a disk, a CPU share and a clock. */
public final class IsolatedHost {
    private final String name;
    private final Network network;
    private final LoopDisk disk;
    private final @Nullable CpuLimit cpu;
    private final @Nullable WrongClock clock;
    private final @Nullable FalseSync sync;

    IsolatedHost(
            String name,
            Network network,
            LoopDisk disk,
            @Nullable CpuLimit cpu,
            @Nullable WrongClock clock,
            @Nullable FalseSync sync) {
        this.name = name;
        this.network = network;
        this.disk = disk;
        this.cpu = cpu;
        this.clock = clock;
        this.sync = sync;
    }

    public String name() {
        return name;
    }

    /** Its address for other hosts and the harness. */
    public String address() {
        return network.address(name);
    }

    public LoopDisk disk() {
        return disk;
    }

    /** Throws if CPU limits are not enabled. */
    public CpuLimit cpu() {
        return Optional.ofNullable(cpu).orElseThrow(() -> unused(Mechanism.CPU_LIMITS));
    }

    /** Throws if clock faults are not enabled. */
    public WrongClock clock() {
        return Optional.ofNullable(clock).orElseThrow(() -> unused(Mechanism.CLOCKS));
    }

    private ChaosFailure unused(Mechanism mechanism) {
        return new ChaosFailure(name + " was created without " + mechanism + ", which was not requested");
    }

    /** The command line for running there. It stays one process, with one pid. */
    public List<String> command(List<String> command) {
        List<String> line = new ArrayList<>();
        if (cpu != null) {
            line.addAll(cpu.enter());
        }
        line.addAll(network.enter(name));
        if (clock != null) {
            line.addAll(clock.enter());
        }
        if (sync != null) {
            line.addAll(sync.enter());
        }
        line.addAll(command);
        return line;
    }
}
