package meridian.cache.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import meridian.cache.data.Keyspace;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Call;
import meridian.cache.engine.CallerText;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Database;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Numbers;
import meridian.cache.engine.Pattern;
import meridian.cache.engine.Persistence;
import meridian.cache.engine.Reply;
import meridian.cache.engine.Settings;
import meridian.cache.engine.SlowLog;

/** Server commands. */
final class ServerCommands {
    /** Clients use it for feature detection. */
    static final String VERSION = "7.4.0";

    private static final Command.Definitions OF = new Command.Definitions(Command.Group.SERVER);
    private static final int MICROS = 1000;
    private static final int SECOND = 1000;

    static final List<Command> ALL = List.of(
            OF.other(
                    "dbsize",
                    1,
                    "Returns the number of keys.",
                    call -> call.reply().number(call.db().keys().size()),
                    Flag.READONLY),
            OF.other("time", 1, "Returns the time.", call -> {
                long now = call.cache().now();
                call.reply().array(2);
                call.reply().bulk(Long.toString(now / SECOND));
                call.reply().bulk(Long.toString(now % SECOND * MICROS));
            }),
            OF.other(
                    "lastsave",
                    1,
                    "Returns the time of the start, as Redis does until its first snapshot.",
                    call -> call.reply().number(call.cache().startMillis() / SECOND)),
            OF.other(
                    "flushdb",
                    -1,
                    "Removes all keys of a database.",
                    call -> {
                        call.cache().clear(List.of(call.db()));
                        call.reply().ok();
                    },
                    Flag.WRITE),
            OF.other(
                    "flushall",
                    -1,
                    "Removes all keys.",
                    call -> {
                        call.cache().clear(call.cache().databases());
                        call.reply().ok();
                    },
                    Flag.WRITE),
            OF.other(
                    "swapdb",
                    3,
                    "Swaps two databases.",
                    call -> {
                        call.cache().swap(database(call, 1), database(call, 2));
                        call.reply().ok();
                    },
                    Flag.WRITE),
            OF.other(
                    "config",
                    -2,
                    "Gets and sets configuration parameters.",
                    ServerCommands::config,
                    Flag.ADMIN,
                    Flag.NOSCRIPT),
            OF.other("command", -1, "Describes the commands.", ServerCommands::command),
            OF.other("role", 1, "Returns the replication role.", call -> {
                call.reply().array(3);
                call.reply().bulk("master");
                call.reply().number(call.cache().changes());
                call.reply().array(0);
            }),
            OF.other(
                    "wait",
                    3,
                    "Waits for replicas to acknowledge earlier writes.",
                    call -> {
                        long replicas = call.number(1);
                        long millis = call.number(2, "ERR timeout is not an integer or out of range");
                        if (replicas < 0 || millis < 0) {
                            throw new CommandError("ERR timeout is negative");
                        }
                        call.awaitReplicas((int) Math.min(replicas, Integer.MAX_VALUE), millis);
                    },
                    Flag.NOSCRIPT),
            OF.other("waitaof", 4, "Waits until earlier writes are fsynced.", ServerCommands::waitAof, Flag.NOSCRIPT),
            OF.other(
                    "bgrewriteaof",
                    1,
                    "Rewrites the append-only file.",
                    call -> {
                        call.cache().persistence().rewrite();
                        call.reply().simple("Background append only file rewriting started");
                    },
                    Flag.ADMIN,
                    Flag.NOSCRIPT),
            new Command(
                    "memory",
                    Command.Group.SERVER,
                    -2,
                    args -> args.length == 2 ? new int[0] : new int[] {2},
                    Set.of(Flag.READONLY),
                    "Reports memory usage.",
                    ServerCommands::memory),
            OF.other(
                    "module",
                    -2,
                    "Lists modules: there are none.",
                    call -> {
                        if (!call.option(1).equals("list")) {
                            throw new CommandError("ERR there are no modules here");
                        }
                        call.reply().array(0);
                    },
                    Flag.ADMIN),
            OF.other("acl", -2, "Returns the current user.", ServerCommands::access),
            OF.other(
                    "readonly",
                    1,
                    "Enables reads from replicas.",
                    call -> call.reply().ok()),
            OF.other(
                    "readwrite",
                    1,
                    "Reads from the primary only.",
                    call -> call.reply().ok()));

    private ServerCommands() {}

    private static Database database(Call call, int place) {
        return KeyCommands.database(call, call.number(place, "ERR invalid first DB index"));
    }

    private static void waitAof(Call call) {
        Persistence.Fsynced wanted = new Persistence.Fsynced(call.number(1), call.number(2));
        long millis = call.number(3, "ERR timeout is not an integer or out of range");
        if (wanted.local() < 0 || wanted.local() > 1) {
            throw new CommandError("ERR value is out of range, value must between 0 and 1");
        }
        if (wanted.replicas() < 0) {
            throw new CommandError("ERR value is out of range, must be positive");
        }
        if (millis < 0) {
            throw new CommandError("ERR timeout is negative");
        }
        if (wanted.local() > 0 && !call.cache().persistence().isEnabled()) {
            throw new CommandError("ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.");
        }
        call.awaitFsync(wanted, millis);
    }

    // CONFIG.

    private static Map<String, String> settings(Cache cache) {
        Settings settings = cache.settings();
        Map<String, String> all = new TreeMap<>(Map.of(
                "maxmemory",
                Long.toString(settings.memory()),
                "maxmemory-policy",
                settings.eviction().word(),
                "notify-keyspace-events",
                settings.notifications(),
                "databases",
                Integer.toString(Cache.DATABASES),
                "save",
                "",
                "appendonly",
                cache.persistence().isEnabled() ? "yes" : "no",
                "timeout",
                "0",
                "cluster-enabled",
                "no",
                "slowlog-log-slower-than",
                Long.toString(cache.slowLog().thresholdMicros()),
                "slowlog-max-len",
                Integer.toString(cache.slowLog().length())));
        all.put("appendfsync", cache.persistence().mode() == Persistence.Mode.ALWAYS ? "always" : "everysec");
        return all;
    }

    private static void config(Call call) {
        switch (call.option(1)) {
            case "get" -> {
                Map<String, String> found = new LinkedHashMap<>();
                settings(call.cache()).forEach((name, value) -> {
                    byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
                    if (call.from(2).stream().anyMatch(pattern -> Pattern.matches(pattern, bytes))) {
                        found.put(name, value);
                    }
                });
                call.reply().map(found.size());
                found.forEach((name, value) -> {
                    call.reply().bulk(name);
                    call.reply().bulk(value);
                });
            }
            case "set" -> {
                for (int i = 2; i < call.count(); i += 2) {
                    set(call.cache(), call.option(i), call.text(i + 1));
                }
                call.reply().ok();
            }
            case "resetstat" -> {
                call.cache().counts().resetCommands();
                call.reply().ok();
            }
            default -> throw CommandError.unknownSubcommand(call);
        }
    }

    private static void set(Cache cache, String name, String value) {
        Settings settings = cache.settings();
        String problem = "ERR CONFIG SET failed (possibly related to argument '" + name + "')";
        switch (name) {
            case "maxmemory-policy" ->
                settings.setEviction(Eviction.parse(value).orElseThrow(() -> new CommandError(problem)));
            case "slowlog-log-slower-than" ->
                cache.slowLog().setThresholdMicros(number(value, -1, Long.MAX_VALUE, problem));
            case "slowlog-max-len" -> cache.slowLog().setLength((int) number(value, 0, SlowLog.LENGTH_MAX, problem));
            case "notify-keyspace-events" ->
                settings.setNotifications(value.indexOf('A') < 0 ? value : value + "g$lshzxet");
            default ->
                throw new CommandError("ERR Unknown option or number of arguments for CONFIG SET - '" + name
                        + "': it is set in the node's configuration");
        }
    }

    private static long number(String value, long min, long max, String problem) {
        Long number = Numbers.parse(value.getBytes(StandardCharsets.UTF_8));
        if (number == null || number < min || number > max) {
            throw new CommandError(problem + " - argument must be between " + min + " and " + max + " inclusive");
        }
        return number;
    }

    // COMMAND.

    private static void command(Call call) {
        Reply reply = call.reply();
        if (call.count() == 1) {
            reply.array(call.cache().commands().all().size());
            call.cache().commands().all().forEach(each -> describe(reply, each));
            return;
        }
        switch (call.option(1)) {
            case "count" -> reply.number(call.cache().commands().all().size());
            case "list" -> {
                reply.array(call.cache().commands().all().size());
                call.cache().commands().all().forEach(each -> reply.bulk(each.name()));
            }
            case "info" -> {
                reply.array(call.count() - 2);
                for (int i = 2; i < call.count(); i++) {
                    call.cache()
                            .commands()
                            .find(call.text(i))
                            .ifPresentOrElse(each -> describe(reply, each), reply::noArray);
                }
            }
            case "docs" -> {
                List<Command> wanted = new ArrayList<>();
                if (call.count() == 2) {
                    wanted.addAll(call.cache().commands().all());
                }
                for (int i = 2; i < call.count(); i++) {
                    call.cache().commands().find(call.text(i)).ifPresent(wanted::add);
                }
                reply.map(wanted.size());
                for (Command each : wanted) {
                    reply.bulk(each.name());
                    reply.map(3);
                    reply.field("summary", each.summary());
                    reply.field("since", VERSION);
                    reply.field("group", each.group().word());
                }
            }
            case "getkeys" -> {
                byte[][] args = call.from(2).toArray(byte[][]::new);
                Command command =
                        args.length == 0 ? null : call.cache().commands().find(args[0]);
                if (command == null) {
                    throw new CommandError("ERR Invalid command specified");
                }
                int[] places = command.keys().find(args);
                if (places.length == 0) {
                    throw new CommandError("ERR The command has no key arguments");
                }
                reply.array(places.length);
                for (int place : places) {
                    reply.bulk(args[place]);
                }
            }
            default -> throw CommandError.unknownSubcommand(call);
        }
    }

    private static void describe(Reply reply, Command command) {
        // Key positions, derived from a long sample command.
        byte[][] args = new byte[9][];
        Arrays.fill(args, "1".getBytes(StandardCharsets.US_ASCII));
        int[] keys = command.keys().find(args);
        int first = keys.length == 0 ? 0 : keys[0];
        int last = keys.length == 0 ? 0 : keys[keys.length - 1];
        int step = keys.length < 2 ? (keys.length == 0 ? 0 : 1) : keys[1] - keys[0];
        reply.array(6);
        reply.bulk(command.name());
        reply.number(command.arity());
        reply.set(command.flags().size());
        command.flags().forEach(flag -> reply.simple(flag.name().toLowerCase(Locale.ROOT)));
        reply.number(first);
        reply.number(last >= args.length - 2 && keys.length > 1 ? last - args.length : last);
        reply.number(step);
    }

    private static void memory(Call call) {
        switch (call.option(1)) {
            case "usage" -> {
                long address = call.db().peek(call.word(2));
                if (address == Keyspace.NONE) {
                    call.reply().nothing();
                } else {
                    call.reply().number(call.db().keys().entryBytesWithValue(address));
                }
            }
            case "stats" -> memoryStats(call.cache(), call.reply());
            case "doctor" -> call.reply().verbatim("See `meridian status`.");
            case "purge" -> call.reply().ok();
            default -> throw CommandError.unknownSubcommand(call);
        }
    }

    /** It has the fields of Redis that have a meaning here. */
    private static void memoryStats(Cache cache, Reply reply) {
        long keys =
                cache.databases().stream().mapToLong(each -> each.keys().size()).sum();
        Map<String, Long> fields = new TreeMap<>(Map.of(
                "total.allocated",
                cache.usedBytes(),
                "dataset.bytes",
                cache.usedBytes(),
                "keys.count",
                keys,
                "keys.bytes-per-key",
                keys == 0 ? 0 : cache.usedBytes() / keys));
        reply.map(fields.size());
        fields.forEach((name, value) -> {
            reply.bulk(name);
            reply.number(value);
        });
    }

    private static void access(Call call) {
        String user = call.client().user().isEmpty() ? "default" : call.client().user();
        switch (call.option(1)) {
            // A router adds an argument.
            case "whoami" ->
                call.reply()
                        .bulk(call.count() > 2 ? CallerText.format(call.client().caller()) : user);
            case "users" -> {
                call.reply().array(1);
                call.reply().bulk(user);
            }
            default ->
                throw new CommandError("ERR users and permissions are managed with: meridian user, meridian role");
        }
    }
}
