package meridian.chaos.host;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import meridian.base.Machine;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Undo;

/** Isolated hosts and their network, all in our own namespaces, and removed on close. */
public final class IsolatedHosts implements AutoCloseable {
    private final Path folder;
    private final Set<Mechanism> used;
    private final Undo undo = new Undo();
    private final Network network;

    private IsolatedHosts(Path folder, Set<Mechanism> used) {
        this.folder = folder;
        this.used = Set.copyOf(used);
        this.network = Network.create(folder);
        undo.later(network::close);
    }

    /**
     * Creates a network without hosts.
     *
     * @param folder for disk images and other files
     * @param used mechanisms besides namespaces and disks, which all hosts have; a fake clock has overhead even while
     *     it is correct
     */
    public static IsolatedHosts create(Path folder, Set<Mechanism> used) {
        return new IsolatedHosts(Folders.create(folder), used);
    }

    /**
     * Creates a host.
     *
     * @param name at most ten characters
     * @param diskFolder the empty mount point of its disk
     */
    public IsolatedHost add(String name, Path diskFolder) {
        network.add(name);
        LoopDisk disk = LoopDisk.create(folder.resolve(name + ".img"), diskFolder, LoopDisk.BYTES_DEFAULT);
        undo.later(disk::close);
        Optional<CpuLimit> cpu = use(Mechanism.CPU_LIMITS).map(_ -> CpuLimit.create(name));
        cpu.ifPresent(it -> undo.later(it::close));
        Optional<WrongClock> clock =
                use(Mechanism.CLOCKS).map(_ -> WrongClock.create(folder.resolve(name + ".clock"), Machine.ticker()));
        Optional<FalseSync> sync = use(Mechanism.FALSE_SYNCS).map(_ -> FalseSync.create());
        return new IsolatedHost(name, network, disk, cpu.orElse(null), clock.orElse(null), sync.orElse(null));
    }

    private Optional<Mechanism> use(Mechanism mechanism) {
        return Optional.of(mechanism).filter(used::contains);
    }

    public Network network() {
        return network;
    }

    /** Kills the remaining processes of hosts with a CPU limit; all others must have exited. */
    @Override
    public void close() {
        undo.close();
    }
}
