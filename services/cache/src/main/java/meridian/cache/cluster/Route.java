package meridian.cache.cluster;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.cache.engine.Command;

/** Which shards a command goes to. */
sealed interface Route {
    String CROSSES = "CROSSSLOT Keys in request don't hash to the same slot: put what they have in common in {braces}";

    /** To the shard of its keys. */
    record One(int shard) implements Route {}

    /** To several shards, whose replies are merged. */
    record Several(List<Part> parts, Replies.Merge merge) implements Route {}

    record Refused(String why) implements Route {}

    record Part(int shard, List<byte[]> args) {
        byte[][] array() {
            return args.toArray(byte[][]::new);
        }
    }

    /** @param turn a round-robin counter for commands that can run anywhere */
    static Route of(Command command, byte[][] args, KeySlots slots, int turn) {
        int[] keys = command.keys().find(args);
        if (keys.length == 0) {
            return avoidingDownShards(withoutKeys(command, args, slots.listed(), turn), command, slots);
        }
        OptionalInt slot = slot(args, keys, slots);
        if (slot.isPresent()) {
            return new One(slots.shard(slot.getAsInt()));
        }
        return switch (command.name()) {
            case "del", "unlink", "exists", "touch" -> split(args, keys, 1, slots, false);
            case "mget" -> split(args, keys, 1, slots, true);
            case "mset" ->
                args.length % 2 == 0
                        ? new Refused("ERR wrong number of arguments for 'mset' command")
                        : split(args, keys, 2, slots, false);
            default -> new Refused(CROSSES);
        };
    }

    /** Empty without keys, or if they are in several slots. */
    static OptionalInt slot(byte[][] args, int[] keys, KeySlots slots) {
        if (keys.length == 0) {
            return OptionalInt.empty();
        }
        int slot = slots.slot(args[keys[0]]);
        for (int i = 1; i < keys.length; i++) {
            if (slots.slot(args[keys[i]]) != slot) {
                return OptionalInt.empty();
            }
        }
        return OptionalInt.of(slot);
    }

    /** Clients load a missing script again, so loading can skip a shard. The results of other commands would be incomplete. */
    private static Route avoidingDownShards(Route route, Command command, KeySlots slots) {
        if (!(route instanceof Several(List<Part> parts, Replies.Merge merge))
                || parts.stream().noneMatch(part -> slots.isDown(part.shard))) {
            return route;
        }
        return command.name().equals("script")
                ? new Several(
                        parts.stream().filter(part -> !slots.isDown(part.shard)).toList(), merge)
                : new Refused(KeySlots.DOWN);
    }

    private static Route withoutKeys(Command command, byte[][] args, int shards, int turn) {
        return switch (command.name()) {
            case "dbsize" -> everywhere(args, shards, Replies::sum);
            case "keys" -> everywhere(args, shards, Replies::joined);
            case "wait" -> everywhere(args, shards, Replies::least);
            case "waitaof" -> everywhere(args, shards, Replies::leastOfEach);
            case "script" ->
                everywhere(
                        args,
                        shards,
                        new String(args[1], StandardCharsets.US_ASCII).equalsIgnoreCase("exists")
                                ? Replies::leastOfEach
                                : Replies::first);
            case "flushall", "bgrewriteaof", "flushdb", "swapdb", "config" -> everywhere(args, shards, Replies::first);
            case "randomkey" ->
                new Several(
                        IntStream.range(0, shards)
                                .mapToObj(i -> new Part(Math.floorMod(i + turn, shards), Arrays.asList(args)))
                                .toList(),
                        Replies::firstThere);
            case "monitor" -> new Refused("ERR MONITOR is not supported with several shards");
            case "scan" -> walk(args, shards);
            default -> new One(0);
        };
    }

    private static Route everywhere(byte[][] args, int shards, Replies.Merge merge) {
        return new Several(
                IntStream.range(0, shards)
                        .mapToObj(i -> new Part(i, Arrays.asList(args)))
                        .toList(),
                merge);
    }

    private static Route walk(byte[][] args, int shards) {
        try {
            long cursor = Long.parseUnsignedLong(new String(args[1], StandardCharsets.US_ASCII));
            int shard = (int) Long.remainderUnsigned(cursor, shards);
            byte[][] there = args.clone();
            there[1] =
                    Long.toUnsignedString(Long.divideUnsigned(cursor, shards)).getBytes(StandardCharsets.US_ASCII);
            return new Several(List.of(new Part(shard, Arrays.asList(there))), Replies.walk(shard, shards));
        } catch (NumberFormatException _) {
            return new Refused("ERR invalid cursor");
        }
    }

    /**
     * One command per shard, with that shard's keys.
     *
     * @param step arguments per key, including the key
     * @param list whether each key has an element in the reply
     */
    private static Route split(byte[][] args, int[] keys, int step, KeySlots slots, boolean list) {
        Map<Integer, List<Integer>> byShard = new TreeMap<>();
        for (int i = 0; i < keys.length; i++) {
            byShard.computeIfAbsent(slots.shard(slots.slot(args[keys[i]])), _ -> new ArrayList<>())
                    .add(i);
        }
        List<Part> parts = new ArrayList<>();
        List<int[]> places = new ArrayList<>();
        byShard.forEach((shard, own) -> {
            List<byte[]> part = new ArrayList<>(List.of(args[0]));
            own.forEach(key -> part.addAll(Arrays.asList(args).subList(keys[key], keys[key] + step)));
            parts.add(new Part(shard, part));
            places.add(own.stream().mapToInt(Integer::intValue).toArray());
        });
        return new Several(parts, list ? Replies.interleaved(places) : step == 1 ? Replies::sum : Replies::first);
    }
}
