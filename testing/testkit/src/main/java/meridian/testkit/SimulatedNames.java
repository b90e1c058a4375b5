package meridian.testkit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A simulated directory tree: as visible, and as it would be after a power loss. */
final class SimulatedNames {
    private final NavigableMap<Path, Node> seen;
    private final NavigableMap<Path, Node> certain;
    private final List<Change> pending = new ArrayList<>();

    SimulatedNames() {
        this(new TreeMap<>());
    }

    private SimulatedNames(NavigableMap<Path, Node> names) {
        this.seen = names;
        this.certain = new TreeMap<>(names);
    }

    Optional<Node> find(Path path) {
        return path.getParent() == null ? Optional.of(new Folder()) : Optional.ofNullable(seen.get(path));
    }

    /** All descendants of a folder, sorted. */
    List<Path> below(Path folder) {
        return below(seen, folder);
    }

    private static List<Path> below(NavigableMap<Path, Node> names, Path folder) {
        return names.tailMap(folder, false).keySet().stream()
                .filter(it -> it.startsWith(folder))
                .toList();
    }

    void change(Change change) {
        apply(change, seen);
        pending.add(change);
    }

    void force(Path folder) {
        pending.removeIf(change -> {
            boolean here = change.touches(folder);
            if (here) {
                apply(change, certain);
            }
            return here;
        });
    }

    /** The state after a crash: a prefix of each folder's unforced changes survives. */
    SimulatedNames afterCrash(SeededRandomness randomness) {
        NavigableMap<Path, Node> names = new TreeMap<>(certain);
        Map<Path, Boolean> lost = new HashMap<>();
        for (Change change : pending) {
            Path folder = change.folder();
            boolean gone = lost.getOrDefault(folder, false) || randomness.chance(0.3);
            lost.put(folder, gone);
            if (!gone) {
                apply(change, names);
            }
        }
        Map<SimulatedFile, SimulatedFile> left = new HashMap<>();
        names.replaceAll((_, node) -> switch (node) {
            case Folder folder -> folder;
            case SimulatedFile file -> left.computeIfAbsent(file, it -> it.afterCrash(randomness));
        });
        return new SimulatedNames(names);
    }

    /** Applies the change, if its prerequisites exist. */
    private static void apply(Change change, NavigableMap<Path, Node> names) {
        switch (change) {
            case Link(Path path, Node node) -> {
                if (hasParent(names, path)) {
                    names.put(path, node);
                }
            }
            case Unlink(Path path) -> {
                if (below(names, path).isEmpty()) {
                    names.remove(path);
                }
            }
            case Move(Path from, Path to) -> {
                if (names.containsKey(from) && hasParent(names, to)) {
                    // A rename replaces only an empty folder, so the deletion of its files cannot be lost.
                    names.keySet().removeIf(path -> path.startsWith(to));
                    move(names, from, to);
                }
            }
        }
    }

    private static boolean hasParent(NavigableMap<Path, Node> names, Path path) {
        @Nullable Path parent = path.getParent();
        return parent == null || parent.getParent() == null || names.get(parent) instanceof Folder;
    }

    private static void move(NavigableMap<Path, Node> names, Path from, Path to) {
        List<Path> moved = new ArrayList<>(below(names, from));
        moved.add(from);
        Map<Path, Node> nodes = new TreeMap<>();
        for (Path each : moved) {
            Node node = names.remove(each);
            if (node != null) {
                nodes.put(each.equals(from) ? to : to.resolve(from.relativize(each)), node);
            }
        }
        names.putAll(nodes);
    }

    /** A file or folder. */
    sealed interface Node permits Folder, SimulatedFile {}

    record Folder() implements Node {}

    /** A change of a folder that is durable only after the folder was forced. */
    sealed interface Change {
        /** The folder whose forcing makes it durable. */
        Path folder();

        default boolean touches(Path folder) {
            return folder().equals(folder);
        }
    }

    record Link(Path path, Node node) implements Change {
        @Override
        public Path folder() {
            return parent(path);
        }
    }

    record Unlink(Path path) implements Change {
        @Override
        public Path folder() {
            return parent(path);
        }
    }

    record Move(Path from, Path to) implements Change {
        @Override
        public Path folder() {
            return parent(to);
        }

        @Override
        public boolean touches(Path folder) {
            return folder().equals(folder) || parent(from).equals(folder);
        }
    }

    private static Path parent(Path path) {
        Path parent = path.getParent();
        return parent == null ? path : parent;
    }
}
