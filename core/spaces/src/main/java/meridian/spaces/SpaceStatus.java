package meridian.spaces;

import java.util.HexFormat;
import java.util.List;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.base.KeyRange;
import meridian.cluster.VoterPlacement;

/**
 * The state of a space, as one node sees it.
 *
 * @param port on that node; 0 for none
 * @param shards empty if every node has a replica; otherwise an unsharded space has one
 * @param voters for people, such as {@code ap 1, eu 2, us 1 of 2}
 * @param tolerates for people: what may fail
 * @param move for people: what is left of a change of voters
 * @param keepsPromise whether it currently meets its survival goal
 */
public record SpaceStatus(
        String name,
        String survive,
        int port,
        boolean readLeases,
        GroupStatus group,
        List<Shard> shards,
        String voters,
        String tolerates,
        String move,
        boolean keepsPromise) {
    /**
     * @param start its first key; empty unless the caller is root, since the bounds of shards are derived from keys
     * @param range for people, such as {@code [a, m)}
     * @param bytes of all versions of its keys; negative if unknown
     * @param transactions those with other groups that are unfinished
     * @param splitting whether it is the parent or a child of an unfinished split
     * @param activity for people; empty if nothing is wrong or in progress
     */
    public record Shard(
            int number,
            Bytes start,
            String range,
            long bytes,
            long requestsPerSecond,
            int transactions,
            boolean splitting,
            String activity,
            GroupStatus group) {
        public static String describe(KeyRange range) {
            return range.equals(KeyRange.ALL)
                    ? "all keys"
                    : "[" + describe(range.start()) + ", " + describe(range.end()) + ")";
        }

        private static String describe(Bytes key) {
            String text = key.toUtf8();
            boolean printable = Bytes.utf8(text).equals(key) && text.chars().noneMatch(Character::isISOControl);
            return key.isEmpty()
                    ? "..."
                    : printable ? text : "0x" + HexFormat.of().formatHex(key.array());
        }

        private Shard withoutKeys() {
            return new Shard(
                    number, Bytes.EMPTY, "hidden", bytes, requestsPerSecond, transactions, splitting, activity, group);
        }
    }

    static SpaceStatus of(
            String name, String survive, int port, boolean readLeases, GroupStatus group, List<Shard> shards) {
        long moving =
                shards.stream().filter(shard -> shard.group.move().isPresent()).count();
        String move = shards.size() <= 1
                ? group.move().orElse("")
                : moving == 0 ? "" : "is moving " + Formats.count(moving, "shard");
        boolean keepsPromise = switch (survive) {
            case "region" -> group.survivesAnyRegion();
            case "node" -> group.spareVoters() >= (group.replicas().size() < VoterPlacement.DOMAINS ? 0 : 1);
            case "zone" -> group.spareVoters() > 0;
            default -> group.spareVoters() >= 0;
        };
        return new SpaceStatus(
                name,
                survive,
                port,
                readLeases,
                group,
                shards,
                group.votersByRegion(),
                group.tolerance(),
                move,
                keepsPromise);
    }

    /** Returns the groups of its shards, or its own if every node has a replica. */
    public List<GroupStatus> groups() {
        return shards.isEmpty()
                ? List.of(group)
                : shards.stream().map(Shard::group).toList();
    }

    SpaceStatus withoutKeys() {
        return shards.size() <= 1
                ? this
                : new SpaceStatus(
                        name,
                        survive,
                        port,
                        readLeases,
                        group,
                        shards.stream().map(Shard::withoutKeys).toList(),
                        voters,
                        tolerates,
                        move,
                        keepsPromise);
    }
}
