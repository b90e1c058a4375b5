package meridian.cache.command;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.access.Permission.Action;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;

/**
 * A permission that a command needs, derived from its keys and flags in the command table. A command that writes needs read
 * and write permission on all its keys, unless it is listed here as needing less.
 */
public record RequiredPermission(String kind, Action action, KeyRange names) {
    private static final String KEYS = "cache";
    private static final String CHANNELS = "channel";
    public static final List<String> KINDS = List.of(KEYS, CHANNELS);

    private static final KeyRange ALL = KeyRange.from(Bytes.wrap(new byte[1]));
    private static final int LABEL_BYTES_MAX = 256;

    /** Their replies contain no stored value. */
    private static final Set<String> WRITE_ONLY = names("""
            setnx setex psetex mset msetnx append setrange del unlink expire pexpire expireat pexpireat persist restore
            hset hmset hsetnx hsetex hdel hexpire hpexpire hexpireat hpexpireat hpersist lpush rpush lpushx rpushx
            lset lrem ltrim
            linsert sadd srem zrem zremrangebyrank zremrangebyscore zremrangebylex xadd xdel xtrim xack geoadd pfadd""");

    /** They overwrite their first key with what they read from the others. */
    private static final Set<String> DESTINATION_FIRST = names(
            "bitop sinterstore sunionstore sdiffstore zinterstore zunionstore zdiffstore zrangestore geosearchstore");

    /** They read their first key, and overwrite the others. */
    private static final Set<String> SOURCE_FIRST = names("copy sort georadius georadiusbymember");

    private static Set<String> names(String list) {
        return Set.of(list.split("\\s+", -1));
    }

    /** Whether a user without any key or channel permission can run it. */
    public static boolean isForEveryUser(Command command) {
        return command.group() == Command.Group.CONNECTION
                || command.name().equals("acl")
                || command.name().equals("command");
    }

    public static List<RequiredPermission> of(Command command, byte[][] args) {
        return switch (command.name()) {
            case "publish", "spublish" -> List.of(new RequiredPermission(CHANNELS, Action.WRITE, single(args[1])));
            case "subscribe", "ssubscribe", "psubscribe" ->
                Arrays.stream(args, 1, args.length)
                        .map(name -> command.name().equals("psubscribe") ? matching(name) : single(name))
                        .map(names -> new RequiredPermission(CHANNELS, Action.READ, names))
                        .toList();
            // They return only the keys that the user may read.
            case "keys", "scan" -> List.of();
            case "pubsub" -> List.of(new RequiredPermission(CHANNELS, Action.READ, ALL));
            case "client" -> adminFor(args[1], "list", "kill", "unblock");
            case "function" -> adminFor(args[1], "load", "delete", "flush", "restore", "kill", "dump", "list");
            case "script" -> adminFor(args[1], "flush", "kill");
            default -> onKeys(command, args);
        };
    }

    private static List<RequiredPermission> adminFor(byte[] subcommand, String... restricted) {
        return Arrays.stream(restricted).anyMatch(name -> is(subcommand, name))
                ? List.of(new RequiredPermission(KEYS, Action.ADMIN, ALL))
                : List.of();
    }

    private static List<RequiredPermission> onKeys(Command command, byte[][] args) {
        int[] keys = command.keys().find(args);
        boolean wholeCache = keys.length == 0
                && command.group() != Command.Group.SCRIPTING
                && (command.is(Flag.READONLY) || command.is(Flag.WRITE) || command.is(Flag.ADMIN));
        if (wholeCache) {
            Action action = command.is(Flag.ADMIN) ? Action.ADMIN : command.is(Flag.WRITE) ? Action.WRITE : Action.READ;
            return List.of(new RequiredPermission(KEYS, action, ALL));
        }
        return IntStream.range(0, keys.length)
                .mapToObj(i -> new RequiredPermission(KEYS, action(command, args, i == 0), single(args[keys[i]])))
                .toList();
    }

    private static Action action(Command command, byte[][] args, boolean firstKey) {
        String name = command.name();
        if (!command.is(Flag.WRITE)) {
            return Action.READ;
        }
        if (DESTINATION_FIRST.contains(name) || SOURCE_FIRST.contains(name)) {
            return firstKey == DESTINATION_FIRST.contains(name) ? Action.WRITE : Action.READ;
        }
        boolean writeOnly = WRITE_ONLY.contains(name)
                || (name.equals("set") && lacks(args, 3, "get"))
                || (name.equals("zadd") && lacks(args, 2, "incr"));
        return writeOnly ? Action.WRITE : Action.READ_WRITE;
    }

    private static boolean lacks(byte[][] args, int from, String option) {
        return Arrays.stream(args, from, args.length).noneMatch(word -> is(word, option));
    }

    /** Options are parsed as UTF-8, in which some characters of three bytes are upper-case forms of ASCII letters. */
    private static boolean is(byte[] word, String option) {
        return word.length <= 3 * option.length() && new String(word, StandardCharsets.UTF_8).equalsIgnoreCase(option);
    }

    private static KeyRange single(byte[] name) {
        return KeyRange.single(Bytes.wrap(name));
    }

    /** All names that start with the pattern's literal prefix. */
    public static KeyRange matching(byte[] pattern) {
        for (int i = 0; i < pattern.length; i++) {
            if ("*?[\\".indexOf(pattern[i]) >= 0) {
                return i == 0 ? ALL : KeyRange.prefix(Bytes.wrap(Arrays.copyOf(pattern, i)));
            }
        }
        return single(pattern);
    }

    /** For messages; empty for the whole cache. */
    public String label() {
        byte[] name = names.equals(ALL) ? new byte[0] : names.start().array();
        return new String(name, 0, Math.min(name.length, LABEL_BYTES_MAX), StandardCharsets.UTF_8);
    }
}
