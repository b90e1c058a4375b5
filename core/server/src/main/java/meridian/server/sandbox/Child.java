package meridian.server.sandbox;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import meridian.server.Supervisor;

/**
 * A running child process. A thread measures it with its descendants, and kills all of them when they exceed a limit of their sandbox, or
 * shortly after the first one has ended.
 */
public final class Child {

    /** A process can allocate about a gigabyte per second. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** A child in a cgroup is polled less often, because the kernel enforces its limits. */
    private static final Duration CGROUP_POLL_INTERVAL = Duration.ofSeconds(1);

    /** After the first process has exited, the others have about three seconds to exit too. */
    private static final int GRACE_POLLS = 12;

    private static final int KILL_ROUNDS_MAX = 100;
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(30);
    private static final long LAUNCHER_BYTES = 128 << 20;
    private static final int LAUNCHER_TASKS = 32;
    private static final int SIGKILL = 9;

    /** The other children of a {@link SharedLimit} need a poll or two to correct their own estimates. */
    private static final int SHARED_MEMORY_POLLS = 3;

    private final Process process;
    private final Sandbox sandbox;
    private final Optional<Cgroups.Group> cgroup;
    private final Sandboxes node;
    private int pollsAboveSharedMemory;
    private volatile boolean killed;
    private volatile Optional<Violation> violation = Optional.empty();

    /** @param message begins with "out of memory" if that is the cause */
    public record Violation(boolean ofMemory, String message) {}

    Child(Process process, Sandbox sandbox, Optional<Cgroups.Group> cgroup, Sandboxes node) {
        this.process = process;
        this.sandbox = sandbox;
        this.cgroup = cgroup;
        this.node = node;
    }

    public Process process() {
        return process;
    }

    /** Returns the limit for which the node or the kernel has killed one of its processes. */
    public synchronized Optional<Violation> violation() {
        if (violation.isEmpty() && cgroup.isPresent() && !killed) {
            violation = cgroup.get().hasRunOutOfMemory()
                    ? outOfMemory()
                    : cgroup.get().hasRunOutOfTasks() ? outOfTasks() : Optional.empty();
        }
        if (violation.isEmpty() && process instanceof DelegatedProcess delegated && delegated.hasRunOutOfMemory()) {
            violation = outOfMemory();
        }
        return violation;
    }

    private Optional<Violation> outOfMemory() {
        return Optional.of(new Violation(
                true, "out of memory: its process exceeded " + (sandbox.memoryBytes >> 20) + " MiB and was killed"));
    }

    private Optional<Violation> outOfTasks() {
        return Optional.of(
                new Violation(false, "it exceeded " + sandbox.tasks + " processes and threads, and was killed"));
    }

    void watch() {
        Thread watcher = Thread.currentThread();
        var _ = process.onExit().thenRun(() -> LockSupport.unpark(watcher));
        try {
            for (int ended = 0; ended < GRACE_POLLS && violation().isEmpty(); ended += process.isAlive() ? 0 : 1) {
                boolean kernelEnforcesAll = cgroup.isPresent() && sandbox.diskLimits.isEmpty();
                Duration interval = kernelEnforcesAll && process.isAlive() ? CGROUP_POLL_INTERVAL : POLL_INTERVAL;
                LockSupport.parkNanos(interval.toNanos());
                List<ProcessTable.Entry> members = members(process.isAlive() ? POLL_INTERVAL : Duration.ZERO);
                if (members.isEmpty() && !process.isAlive()) {
                    break;
                }
                measure(members);
                sandbox.sharedMemory.ifPresent(limit -> measureShare(members, limit));
                sandbox.diskLimits.forEach(limit -> measureFiles(members, limit));
                sandbox.copies.forEach(node::refresh);
            }
        } finally {
            kill();
            cgroup.ifPresent(Cgroups.Group::remove);
            sandbox.discard();
            sandbox.sharedMemory.ifPresent(limit -> limit.remove(this));
            sandbox.diskLimits.forEach(DiskLimit::end);
        }
    }

    List<ProcessTable.Entry> members() {
        return members(Duration.ZERO);
    }

    /** @param ageMax processes that have started within this time may be missing */
    private List<ProcessTable.Entry> members(Duration ageMax) {
        Set<Long> pids = new HashSet<>();
        if (cgroup.isPresent()) {
            pids.addAll(cgroup.get().members());
        } else if (process instanceof DelegatedProcess) {
            pids.addAll(node.processes.below(process.pid(), ageMax));
        } else {
            pids.addAll(node.processes.marked(sandbox.mark, ageMax));
        }
        if (process.isAlive() && !(process instanceof DelegatedProcess)) {
            pids.add(process.pid());
        }
        return pids.stream().flatMap(pid -> ProcessTable.Entry.of(pid).stream()).toList();
    }

    /** Measures the memory that counts towards its limit. */
    public long memoryBytes() {
        return members(POLL_INTERVAL).stream()
                .mapToLong(ProcessTable.Entry::proportionalBytes)
                .sum();
    }

    /** Returns the addresses on which a socket of the child's network listens for TCP. */
    public List<InetSocketAddress> listeners() {
        List<ProcessTable.Entry> members = members(POLL_INTERVAL);
        // A cgroup also has the helpers that start the child, some of which are outside of its network.
        return members.stream()
                .filter(ProcessTable.Entry::isNested)
                .findFirst()
                .map(ProcessTable.Entry::listeners)
                .orElse(List.of());
    }

    private synchronized void measure(List<ProcessTable.Entry> members) {
        if (violation().isPresent()) {
            return;
        }
        long tasks = members.stream().mapToLong(ProcessTable.Entry::threads).sum();
        long bytes =
                members.stream().mapToLong(ProcessTable.Entry::anonymousBytes).sum();
        if (tasks > sandbox.tasks && (tasks > LAUNCHER_TASKS || !isLaunching())) {
            violation = outOfTasks();
        } else if (bytes > sandbox.memoryBytes
                && (bytes > LAUNCHER_BYTES || !isLaunching())
                && (members.size() == 1
                        || members.stream()
                                        .mapToLong(ProcessTable.Entry::proportionalBytes)
                                        .sum()
                                > sandbox.memoryBytes)) {
            violation = outOfMemory();
        }
    }

    private void measureShare(List<ProcessTable.Entry> members, SharedLimit limit) {
        long bytes =
                members.stream().mapToLong(ProcessTable.Entry::anonymousBytes).sum();
        if (!limit.fits(this, bytes)) {
            bytes = bytes <= LAUNCHER_BYTES && isLaunching()
                    ? 0
                    : members.stream()
                            .mapToLong(ProcessTable.Entry::proportionalBytes)
                            .sum();
        }
        pollsAboveSharedMemory = limit.isExceededBy(this, bytes) ? pollsAboveSharedMemory + 1 : 0;
        if (pollsAboveSharedMemory >= SHARED_MEMORY_POLLS) {
            report(new Violation(true, "out of memory: it was killed, since its application exceeded " + limit));
        }
    }

    private void measureFiles(List<ProcessTable.Entry> members, DiskLimit limit) {
        limit.check(members.stream().map(ProcessTable.Entry::pid).toList())
                .ifPresent(reason -> report(new Violation(false, reason)));
    }

    private synchronized void report(Violation found) {
        if (violation().isEmpty()) {
            violation = Optional.of(found);
        }
    }

    private boolean isLaunching() {
        return ProcessTable.read(Path.of("/proc/" + process.pid() + "/cmdline")).contains(SandboxMain.class.getName());
    }

    /** Kills the process and all its descendants. Unlike {@link Process#destroyForcibly}, it leaves the streams open. */
    public void kill() {
        // What the cgroup records from now on is no violation.
        var _ = violation();
        killed = true;
        cgroup.ifPresent(Cgroups.Group::freezeSize);
        if (process instanceof DelegatedProcess delegated) {
            delegated.kill();
            Supervisor.awaitExit(delegated, KILL_TIMEOUT);
            return;
        }
        List<ProcessTable.Entry> members = members();
        // This is all that works without /proc.
        List<ProcessHandle> descendants =
                members.isEmpty() && process.isAlive() ? process.descendants().toList() : List.of();
        process.toHandle().destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
        long nodesSession = ProcessTable.Entry.of(ProcessHandle.current().pid())
                .map(ProcessTable.Entry::session)
                .orElse(0L);
        for (int round = 0; round < KILL_ROUNDS_MAX && !members.isEmpty(); round++) {
            // A signal to a group also reaches the processes that are being forked. In the node's session a process can
            // join the group of another.
            Set<Long> pids = members.stream().map(ProcessTable.Entry::pid).collect(Collectors.toSet());
            members.stream()
                    .filter(each -> each.group() > 1
                            && (each.session() != nodesSession
                                    || each.group() == process.pid()
                                    || pids.contains(each.group())))
                    .map(ProcessTable.Entry::group)
                    .distinct()
                    .forEach(group -> Libc.call("kill", -group, SIGKILL));
            pids.forEach(pid -> Libc.call("kill", pid, SIGKILL));
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            members = members();
        }
    }
}
