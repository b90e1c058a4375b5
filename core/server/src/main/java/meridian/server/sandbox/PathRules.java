package meridian.server.sandbox;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import meridian.base.Disk;
import meridian.server.sandbox.Confinement.Mount;

/**
 * Turns the paths of a sandbox into Landlock's rules. A rule covers everything below its path, and there are none that deny. So a folder
 * that contains something hidden is replaced by its other entries.
 *
 * @param hidden the node's data and keys, without links. A path that is one of them, or within one, is allowed as it is declared
 */
record PathRules(Set<Path> hidden, Disk disk) {
    private static final List<String> SYSTEM = List.of(
            "/usr", "/bin", "/sbin", "/lib", "/lib64", "/nix/store", "/proc", "/sys", "/dev/random", "/dev/urandom");

    private static final List<String> DEVICES = List.of("/dev/null", "/dev/zero", "/dev/full");

    /** Returns the rules that every child gets. Of {@code /etc} it may read what every user of the machine may. */
    Map<Path, Long> system() {
        Map<Path, Long> paths = new LinkedHashMap<>();
        SYSTEM.forEach(path -> paths.put(Path.of(path), Landlock.READ));
        DEVICES.forEach(path -> paths.put(Path.of(path), Landlock.READ | Landlock.WRITE_FILE));
        Path etc = Path.of("/etc");
        publicParts(etc).stream()
                .filter(path -> hidden.stream().noneMatch(each -> path.startsWith(each) && !etc.startsWith(each)))
                .forEach(path -> paths.put(path, Landlock.READ));
        // Many systems link it to a folder in /run, where it is replaced when the network changes.
        disk.find(etc.resolve("resolv.conf"))
                .map(Disk.Found::real)
                .filter(real -> !real.startsWith(etc))
                .ifPresent(real -> paths.put(
                        real.getNameCount() > 2 ? Objects.requireNonNull(real.getParent()) : real, Landlock.READ));
        return of(paths);
    }

    boolean isHidden(Path path) {
        return hidden.stream().anyMatch(disk.withoutLinks(path)::startsWith);
    }

    /** Returns the largest trees that all users may read. A link needs no rule. */
    static List<Path> publicParts(Path path) {
        if (Files.isSymbolicLink(path)) {
            return List.of(path);
        }
        try {
            if (!Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS)
                    .contains(PosixFilePermission.OTHERS_READ)) {
                return List.of();
            }
        } catch (IOException _) {
            return List.of();
        }
        List<Path> entries = entries(path);
        List<Path> parts =
                entries.stream().flatMap(entry -> publicParts(entry).stream()).toList();
        return parts.equals(entries)
                ? List.of(path)
                : parts.stream().filter(part -> !Files.isSymbolicLink(part)).toList();
    }

    Map<Path, Long> of(Map<Path, Long> declared) {
        Map<Path, Long> rules = new LinkedHashMap<>();
        declared.forEach((path, rights) -> {
            if (Files.exists(path)) {
                add(disk.withoutLinks(path), rights, rules);
            }
        });
        return rules;
    }

    private void add(Path path, long rights, Map<Path, Long> rules) {
        boolean containsHidden = hidden.stream().anyMatch(each -> each.startsWith(path) && !each.equals(path));
        // Programs list their working directory.
        long allowed =
                containsHidden ? Landlock.READ_FOLDER : Files.isDirectory(path) ? rights : rights & Landlock.OF_FILES;
        rules.merge(path, allowed, (one, other) -> one | other);
        if (containsHidden) {
            entries(path).stream()
                    .filter(entry -> !hidden.contains(entry) && !Files.isSymbolicLink(entry))
                    .forEach(entry -> add(entry, rights, rules));
        }
    }

    /** Returns the mounts that give a child these paths, and nothing that is hidden. Unlike a rule, a mount can cover a part of another. */
    List<Mount> mounts(Map<Path, Long> declared) {
        List<Mount> mounts = new ArrayList<>();
        List<Path> visible = new ArrayList<>(
                Stream.concat(SYSTEM.stream(), Stream.of("/etc")).map(Path::of).toList());
        List<Path> outerFirst = declared.keySet().stream()
                .filter(Files::exists)
                .sorted(Comparator.comparingInt(Path::getNameCount))
                .toList();
        for (Path path : outerFirst) {
            Path real = disk.withoutLinks(path);
            boolean writes = declared.getOrDefault(path, Landlock.READ) != Landlock.READ;
            if (writes || isHidden(real) || visible.stream().noneMatch(real::startsWith)) {
                mounts.add(new Mount(writes ? Mount.Type.WRITE : Mount.Type.READ, real, real));
                visible.add(real);
            }
        }
        for (Path path : hidden) {
            if (visible.stream().anyMatch(outer -> path.startsWith(outer) && !path.equals(outer))) {
                mounts.add(new Mount(Mount.Type.HIDE, path, path));
            }
        }
        for (Path path : outerFirst) {
            if (visible.stream().noneMatch(path::startsWith)
                    && visible.stream().noneMatch(each -> each.startsWith(path))) {
                mounts.add(new Mount(Mount.Type.LINK, path, disk.withoutLinks(path)));
                visible.add(path);
            }
        }
        mounts.sort(Comparator.comparingInt((Mount each) -> each.path().getNameCount())
                .thenComparing(Mount::type));
        return mounts;
    }

    /** Returns nothing for a file, or a folder that cannot be listed. */
    static List<Path> entries(Path folder) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.sorted().toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }
}
