package meridian.server.sandbox;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import meridian.base.Bytes;

/**
 * A {@link Sandbox} in the terms of a program that applies it with namespaces instead of Landlock.
 *
 * @param mounts in the order in which they are made, after those of the system's own folders
 * @param seccomp the program of the filter
 * @param memoryBytes for a cgroup, and so above the limit that the node measures
 * @param cpus 0 for no limit
 * @param cgroups the files into which the process writes 0 to join the cgroups that the node has made for it
 */
public record Confinement(
        List<Mount> mounts,
        Bytes seccomp,
        OptionalLong fileBytesMax,
        long memoryBytes,
        int tasks,
        double cpus,
        List<Path> cgroups) {
    /** @param source differs from the path only for a link */
    public record Mount(Type type, Path path, Path source) {
        public enum Type {
            HIDE,
            READ,
            WRITE,
            LINK
        }
    }
}
