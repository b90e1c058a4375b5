package meridian.server.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Machine;

/**
 * The cgroups in which this process may create others. Version 1 has a tree for each controller, and version 2 one for all.
 *
 * @param parents by controller; empty if there are none
 */
record Cgroups(Map<String, Path> parents, boolean unified) {
    static final Cgroups NONE = new Cgroups(Map.of(), false);

    private static final List<String> CONTROLLERS = List.of("memory", "pids", "cpu");
    private static final String PREFIX = "meridian-child-";
    private static final String PROCESSES = "cgroup.procs";

    /** In version 2 a cgroup with children has no processes, so the node moves into this one. */
    private static final String NODE = "meridian-node";

    private static final long PERIOD_MICROS = 100_000;
    private static final Duration UNUSED_AFTER = Duration.ofMinutes(1);

    /** @param memberships the lines of {@code /proc/self/cgroup} */
    static Cgroups find(Path mount, List<String> memberships, long self, boolean isRoot) {
        Map<String, Path> parents = new HashMap<>();
        for (String line : memberships) {
            String[] fields = line.split(":", 3);
            if (fields[1].isEmpty() && Files.exists(mount.resolve("cgroup.controllers"))) {
                // Root may change any cgroup, but only that of its container is meant for it.
                return isRoot && !fields[2].equals("/") ? NONE : delegated(Path.of(mount + fields[2]), self);
            }
            // A container may see its own cgroup as the root.
            Stream.of(fields[1].split(","))
                    .filter(CONTROLLERS::contains)
                    .forEach(controller -> Stream.of(
                                    Path.of(mount.resolve(controller) + fields[2]), mount.resolve(controller))
                            .filter(Files::isDirectory)
                            .findFirst()
                            .filter(Files::isWritable)
                            .ifPresent(folder -> parents.put(controller, folder)));
        }
        return parents.keySet().containsAll(CONTROLLERS) ? new Cgroups(parents, false) : NONE;
    }

    /** A cgroup that has other processes, such as that of a login, is not ours to change. */
    private static Cgroups delegated(Path own, long self) {
        try {
            if (!ProcessTable.read(own.resolve(PROCESSES)).strip().equals(Long.toString(self))
                    || !List.of(ProcessTable.read(own.resolve("cgroup.controllers"))
                                    .split("\\s"))
                            .containsAll(CONTROLLERS)) {
                return NONE;
            }
            Files.writeString(Files.createDirectories(own.resolve(NODE)).resolve(PROCESSES), Long.toString(self));
            Files.writeString(own.resolve("cgroup.subtree_control"), "+memory +pids +cpu");
            return new Cgroups(CONTROLLERS.stream().collect(Collectors.toMap(each -> each, _ -> own)), true);
        } catch (IOException _) {
            return NONE;
        }
    }

    /** Removes the cgroups that killed nodes have left. The kernel refuses to remove one that is in use. */
    void removeUnused() {
        long before = Machine.clock().unixMillis() - UNUSED_AFTER.toMillis();
        parents.values().stream()
                .distinct()
                .flatMap(parent -> PathRules.entries(parent).stream())
                .filter(each -> String.valueOf(each.getFileName()).startsWith(PREFIX)
                        && each.toFile().lastModified() < before)
                .forEach(Cgroups::remove);
    }

    private static void remove(Path group) {
        var _ = group.toFile().delete();
    }

    /** @param cpus 0 for no limit */
    Optional<Group> create(long memoryBytes, int tasks, double cpus) throws IOException {
        if (parents.isEmpty()) {
            return Optional.empty();
        }
        String name = PREFIX + Long.toHexString(Machine.randomness().nextLong());
        Map<String, Path> folders = new HashMap<>();
        parents.forEach((controller, parent) -> folders.put(controller, parent.resolve(name)));
        Group group = new Group(folders);
        long quota = Math.round(cpus * PERIOD_MICROS);
        group.set("pids", "pids.max", tasks);
        group.set("memory", unified ? "memory.max" : "memory.limit_in_bytes", memoryBytes);
        if (quota > 0) {
            group.set("cpu", unified ? "cpu.max" : "cpu.cfs_quota_us", quota);
        }
        return Optional.of(group);
    }

    /** The cgroups of one child. */
    record Group(Map<String, Path> folders) {
        private Path folder(String controller) {
            return Objects.requireNonNull(folders.get(controller));
        }

        private void set(String controller, String file, long value) throws IOException {
            Files.writeString(Files.createDirectories(folder(controller)).resolve(file), Long.toString(value));
        }

        /** Returns the files into which a process writes 0 to become a member. */
        List<Path> entrances() {
            return folders.values().stream()
                    .distinct()
                    .filter(Files::exists)
                    .map(each -> each.resolve(PROCESSES))
                    .toList();
        }

        List<Long> members() {
            return ProcessTable.read(folder("pids").resolve(PROCESSES))
                    .lines()
                    .map(Long::valueOf)
                    .toList();
        }

        /** Lets no member fork any more. */
        void freezeSize() {
            try {
                Files.writeString(folder("pids").resolve("pids.max"), "0");
            } catch (IOException _) {
                // It has been removed.
            }
        }

        boolean hasRunOutOfMemory() {
            return Stream.of("memory.events", "memory.oom_control")
                    .flatMap(file ->
                            ProcessTable.read(folder("memory").resolve(file)).lines())
                    .anyMatch(line -> line.matches("oom_kill [1-9].*"));
        }

        boolean hasRunOutOfTasks() {
            return ProcessTable.read(folder("pids").resolve("pids.events")).matches("(?s)max [1-9].*");
        }

        void remove() {
            folders.values().forEach(Cgroups::remove);
        }
    }
}
