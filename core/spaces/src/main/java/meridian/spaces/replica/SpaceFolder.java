package meridian.spaces.replica;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Disk;
import meridian.base.Environment;
import meridian.component.NodeContext;
import meridian.spaces.SpaceBackup;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.store.rocks.DamagedData;

/** A node's folder and member identity for a group. */
public final class SpaceFolder {
    private static final String INCARNATION = "incarnation";

    /** This file marks the folder of a Paxos space on a node that is or was an acceptor. */
    public static final String ACCEPTOR = "was-acceptor";

    /** This file marks a shard whose files have no keys of other shards left. */
    public static final String REWRITTEN = "rewritten";

    private SpaceFolder() {}

    public static Path of(NodeContext node, int number) {
        return node.folder().resolve("spaces").resolve(Integer.toString(number));
    }

    /** If so, it opens without other nodes. */
    public static boolean hasData(Space space, Group group, SystemGroup first, NodeContext node) {
        Path folder = of(node, group.number());
        Disk disk = node.environment().disk();
        return disk.exists(folder.resolve(INCARNATION))
                && (space.paxos().isPresent()
                        || disk.exists(first.raft()
                                .forGroup(
                                        group.number(),
                                        folder.resolve("raft"),
                                        first.raft().self(),
                                        List.of())
                                .groupFolder()));
    }

    /** Atomic: a partially deleted folder would be a member that has forgotten its votes. */
    static void delete(NodeContext node, int number) {
        Disk disk = node.environment().disk();
        Path folder = of(node, number);
        if (disk.exists(folder)) {
            disk.delete(folder.resolve(INCARNATION));
            disk.forceFolder(folder);
            disk.delete(folder);
        }
    }

    /**
     * For a deleted space. After a crash it may briefly reappear in the catalogue; this node then never bootstraps it.
     */
    public static void retire(SystemGroup first, NodeContext node, int number) {
        markBegun(first, node, number);
        delete(node, number);
    }

    /** From now on this node never starts as an initial member of the group. */
    public static void markBegun(SystemGroup first, NodeContext node, int number) {
        Disk disk = node.environment().disk();
        if (!disk.exists(begun(first, number))) {
            disk.replace(begun(first, number), new byte[0]);
        }
    }

    /** Whether this node has yet to start as an initial member. */
    public static boolean founds(Group group, SystemGroup first, Disk disk) {
        return group.founders().stream().anyMatch(first.raft().self()::isSameAs)
                && !disk.exists(begun(first, group.number()));
    }

    private static Path begun(SystemGroup first, int number) {
        return first.raft().folder().resolve("space-" + number);
    }

    /**
     * An initial member starts with its node's incarnation, and only once: that is recorded next to the system group's
     * log. After losing the folder it is a different member.
     *
     * @param furnish creates the files that must exist along with an incarnation, given whether it is an initial member's
     */
    public static long incarnation(
            Space space, Group group, SystemGroup first, NodeContext node, Consumer<Boolean> furnish) {
        Environment ports = node.environment();
        Disk disk = ports.disk();
        Path folder = of(node, group.number());
        Path file = folder.resolve(INCARNATION);
        Path backup = SpaceBackup.placed(space, group, node);
        if (!disk.exists(file)) {
            // These are created after the incarnation, so the folder is not the remainder of an interrupted creation.
            if (disk.exists(folder.resolve("raft")) || disk.exists(folder.resolve(ACCEPTOR))) {
                throw new DamagedData(file, "it is missing");
            }
            boolean founds = founds(group, first, disk);
            long drawn = founds
                    ? first.raft().self().incarnation()
                    : ports.randomness().nextLong();
            disk.delete(folder);
            disk.createPrivateFolder(folder);
            if (founds && space.isEverywhere() && disk.exists(backup)) {
                SpaceBackup.load(backup, folder, node.encryption(), disk);
            } else {
                furnish.accept(founds);
            }
            disk.replace(
                    file, new ByteWriter(2 * Long.BYTES).u64(drawn).u64(~drawn).toArray());
        }
        markBegun(first, node, group.number());
        disk.delete(backup);
        if (disk.size(file) != 2 * Long.BYTES) {
            throw new DamagedData(file, "it is truncated");
        }
        ByteReader in = new ByteReader(disk.read(file));
        long incarnation = in.u64();
        if (in.u64() != ~incarnation) {
            throw new DamagedData(file, "its checksum does not match");
        }
        return incarnation;
    }
}
