package meridian.cache.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import meridian.cache.data.Stream;
import meridian.cache.data.StreamGroup;
import meridian.cache.data.StreamGroup.Consumer;
import meridian.cache.data.StreamGroup.Delivery;
import meridian.cache.data.StreamId;
import meridian.cache.engine.Call;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Event;
import meridian.cache.engine.Reply;
import org.jspecify.annotations.Nullable;

/** Stream commands for consumer groups and their pending entries. */
final class GroupCommands {
    private static final String NO_STREAM =
            "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you"
                    + " may want to use the MKSTREAM option to create an empty stream automatically.";
    /** Of XGROUP's subcommands; if negative, the minimum. */
    private static final Map<String, Integer> ARITIES =
            Map.of("create", -5, "setid", -5, "destroy", 4, "createconsumer", 5, "delconsumer", 5);

    private static final int CLAIMED_MAX = 100;

    private GroupCommands() {}

    static void run(Call call) {
        String what = call.option(1);
        int arity = ARITIES.getOrDefault(what, call.count());
        if (arity < 0 ? call.count() < -arity : call.count() != arity) {
            throw CommandError.arity("xgroup|" + what);
        }
        switch (what) {
            case "create" -> create(call);
            case "setid" -> {
                Stream stream = StreamCommands.require(call, call.word(2), NO_STREAM);
                StreamGroup group = group(call, stream, 3);
                StreamId place = call.text(4).matches("[-+]")
                        ? StreamCommands.border(call.text(4), true)
                        : place(call, stream, 4);
                group.set(place, entriesRead(call, false));
                call.settle(call.word(2), stream, Event.STREAM, "xgroup-setid");
                call.reply().ok();
            }
            case "destroy" -> {
                Stream stream = StreamCommands.require(call, call.word(2), NO_STREAM);
                boolean removed = stream.removeGroup(call.text(3));
                call.settle(call.word(2), stream, Event.STREAM, "xgroup-destroy");
                call.reply().truth(removed);
            }
            case "createconsumer" -> {
                StreamGroup group = group(call, StreamCommands.require(call, call.word(2), NO_STREAM), 3);
                boolean isNew = !group.consumers().containsKey(call.text(4));
                group.consumer(call.text(4), call.cache().now());
                call.reply().truth(isNew);
            }
            case "delconsumer" -> {
                StreamGroup group = group(call, StreamCommands.require(call, call.word(2), NO_STREAM), 3);
                call.reply().number(group.removeConsumer(call.text(4)));
            }
            default -> throw CommandError.unknownSubcommand(call);
        }
    }

    private static StreamGroup group(Call call, Stream stream, int place) {
        StreamGroup group = stream.groups().get(call.text(place));
        if (group == null) {
            throw new CommandError(
                    "NOGROUP No such consumer group '" + call.text(place) + "' for key name '" + call.text(2) + "'");
        }
        return group;
    }

    private static StreamId place(Call call, Stream stream, int place) {
        return call.text(place).equals("$") ? stream.last() : StreamCommands.id(call.text(place), 0);
    }

    /** Checks the options of CREATE or SETID, and returns the value of ENTRIESREAD. */
    private static long entriesRead(Call call, boolean creates) {
        long read = StreamGroup.UNKNOWN;
        for (int i = 5; i < call.count(); i++) {
            if (call.option(i).equals("entriesread") && i + 1 < call.count()) {
                read = call.number(++i);
                if (read < StreamGroup.UNKNOWN) {
                    throw new CommandError("ERR value for ENTRIESREAD must be positive or -1");
                }
            } else if (!creates || !call.option(i).equals("mkstream")) {
                throw new CommandError("ERR unknown subcommand or wrong number of arguments for '" + call.text(1)
                        + "'. Try XGROUP HELP.");
            }
        }
        return read;
    }

    private static void create(Call call) {
        byte[] key = call.word(2);
        long read = entriesRead(call, true);
        Stream found = StreamCommands.stream(call, key);
        if (found == null
                && IntStream.range(5, call.count())
                        .noneMatch(i -> call.option(i).equals("mkstream"))) {
            throw new CommandError(NO_STREAM);
        }
        StreamId place = place(call, found == null ? new Stream() : found, 4);
        Stream stream = call.findOr(key, Stream.class, Stream::new);
        if (stream.groups().containsKey(call.text(3))) {
            throw new CommandError("BUSYGROUP Consumer Group name already exists");
        }
        stream.addGroup(call.text(3), new StreamGroup(place, read));
        call.settle(key, stream, Event.STREAM, "xgroup-create");
        call.reply().ok();
    }

    // XINFO.

    static void info(Call call) {
        switch (call.option(1)) {
            case "stream" -> stream(call);
            case "groups" -> {
                Stream stream = StreamCommands.require(call, call.word(2), CommandError.NO_KEY);
                call.reply().array(stream.groups().size());
                stream.groups().forEach((name, group) -> {
                    call.reply().map(6);
                    call.reply().field("name", name);
                    call.reply().field("consumers", group.consumers().size());
                    call.reply().field("pending", group.pending().size());
                    call.reply().field("last-delivered-id", group.last().toString());
                    progress(call.reply(), stream, group);
                });
            }
            case "consumers" -> {
                Stream stream = StreamCommands.require(call, call.word(2), CommandError.NO_KEY);
                StreamGroup group = group(call, stream, 3);
                call.reply().array(group.consumers().size());
                for (Consumer consumer : group.consumers().values()) {
                    call.reply().map(4);
                    call.reply().field("name", consumer.name());
                    call.reply().field("pending", consumer.pending().size());
                    call.reply().field("idle", call.cache().now() - consumer.seen());
                    call.reply()
                            .field(
                                    "inactive",
                                    consumer.active() < 0 ? -1 : call.cache().now() - consumer.active());
                }
            }
            default -> throw CommandError.unknownSubcommand(call);
        }
    }

    private static void progress(Reply reply, Stream stream, StreamGroup group) {
        reply.bulk("entries-read");
        if (group.read() == StreamGroup.UNKNOWN) {
            reply.nothing();
        } else {
            reply.number(group.read());
        }
        reply.bulk("lag");
        Long lag = stream.lag(group);
        if (lag == null) {
            reply.nothing();
        } else {
            reply.number(lag);
        }
    }

    private static void stream(Call call) {
        Stream stream = StreamCommands.require(call, call.word(2), CommandError.NO_KEY);
        Reply reply = call.reply();
        boolean full = call.count() > 3 && call.option(3).equals("full");
        reply.map(full ? 9 : 10);
        reply.field("length", stream.size());
        reply.field("radix-tree-keys", 1);
        reply.field("radix-tree-nodes", 2);
        reply.field("last-generated-id", stream.last().toString());
        reply.field("max-deleted-entry-id", stream.maxDeleted().toString());
        reply.field("entries-added", stream.added());
        reply.field(
                "recorded-first-entry-id",
                (stream.isEmpty() ? StreamId.MIN : stream.entries().firstKey()).toString());
        if (full) {
            long count = call.count() == 6 ? call.number(5) : 10;
            long most = count == 0 ? Long.MAX_VALUE : count < 0 ? 10 : count;
            reply.bulk("entries");
            StreamCommands.entries(reply, stream.entries(), most);
            reply.bulk("groups");
            reply.array(stream.groups().size());
            stream.groups().forEach((name, group) -> full(call, stream, name, group, most));
        } else {
            reply.field("groups", stream.groups().size());
            end(reply, "first-entry", stream.entries().firstEntry());
            end(reply, "last-entry", stream.entries().lastEntry());
        }
    }

    private static void end(Reply reply, String name, Map.@Nullable Entry<StreamId, List<byte[]>> entry) {
        reply.bulk(name);
        if (entry == null) {
            reply.nothing();
        } else {
            StreamCommands.entry(reply, entry.getKey(), entry.getValue());
        }
    }

    private static void full(Call call, Stream stream, String name, StreamGroup group, long most) {
        Reply reply = call.reply();
        reply.map(7);
        reply.field("name", name);
        reply.field("last-delivered-id", group.last().toString());
        progress(reply, stream, group);
        reply.field("pel-count", group.pending().size());
        reply.bulk("pending");
        deliveries(reply, group.pending(), most, true);
        reply.bulk("consumers");
        reply.array(group.consumers().size());
        for (Consumer consumer : group.consumers().values()) {
            reply.map(5);
            reply.field("name", consumer.name());
            reply.field("seen-time", consumer.seen());
            reply.field("active-time", consumer.active());
            reply.field("pel-count", consumer.pending().size());
            reply.bulk("pending");
            deliveries(reply, consumer.pending(), most, false);
        }
    }

    private static void deliveries(Reply reply, Map<StreamId, Delivery> pending, long most, boolean withNames) {
        List<Map.Entry<StreamId, Delivery>> shown =
                pending.entrySet().stream().limit(most).toList();
        reply.array(shown.size());
        for (Map.Entry<StreamId, Delivery> each : shown) {
            reply.array(withNames ? 4 : 3);
            reply.bulk(each.getKey().toString());
            if (withNames) {
                reply.bulk(each.getValue().consumer().name());
            }
            reply.number(each.getValue().time());
            reply.number(each.getValue().count());
        }
    }

    // Pending entries.

    private static StreamGroup requireGroup(Call call, Stream stream) {
        StreamGroup group = stream.groups().get(call.text(2));
        if (group == null) {
            throw noGroup(call);
        }
        return group;
    }

    private static CommandError noGroup(Call call) {
        return new CommandError("NOGROUP No such key '" + call.text(1) + "' or consumer group '" + call.text(2) + "'");
    }

    private static Stream requireStream(Call call) {
        return StreamCommands.require(
                call, call.word(1), String.valueOf(noGroup(call).getMessage()));
    }

    static void pending(Call call) {
        StreamGroup group = requireGroup(call, requireStream(call));
        if (call.count() == 3) {
            summary(call.reply(), group);
            return;
        }
        int next = 3;
        long idle = 0;
        if (call.option(next).equals("idle")) {
            idle = call.number(next + 1);
            next += 2;
        }
        if (call.count() < next + 3 || call.count() > next + 4) {
            throw CommandError.syntax();
        }
        StreamId from = StreamCommands.border(call.text(next), true);
        StreamId to = StreamCommands.border(call.text(next + 1), false);
        long count = Math.max(0, call.number(next + 2));
        String name = call.count() == next + 4 ? call.text(next + 3) : "";
        long oldest = idle;
        List<Map.Entry<StreamId, Delivery>> found = from.compareTo(to) > 0
                ? List.of()
                : group.pending().subMap(from, true, to, true).entrySet().stream()
                        .filter(each -> name.isEmpty()
                                || each.getValue().consumer().name().equals(name))
                        .filter(each -> call.cache().now() - each.getValue().time() >= oldest)
                        .limit(count)
                        .toList();
        call.reply().array(found.size());
        for (Map.Entry<StreamId, Delivery> each : found) {
            call.reply().array(4);
            call.reply().bulk(each.getKey().toString());
            call.reply().bulk(each.getValue().consumer().name());
            call.reply().number(call.cache().now() - each.getValue().time());
            call.reply().number(each.getValue().count());
        }
    }

    private static void summary(Reply reply, StreamGroup group) {
        reply.array(4);
        reply.number(group.pending().size());
        if (group.pending().isEmpty()) {
            reply.nothing();
            reply.nothing();
            reply.noArray();
            return;
        }
        reply.bulk(group.pending().firstKey().toString());
        reply.bulk(group.pending().lastKey().toString());
        List<Consumer> busy = group.consumers().values().stream()
                .filter(consumer -> !consumer.pending().isEmpty())
                .toList();
        reply.array(busy.size());
        for (Consumer consumer : busy) {
            reply.array(2);
            reply.bulk(consumer.name());
            reply.bulk(Integer.toString(consumer.pending().size()));
        }
    }

    static void claim(Call call) {
        Stream stream = requireStream(call);
        StreamGroup group = requireGroup(call, stream);
        long idle = Math.max(0, call.number(4, "ERR Invalid min-idle-time argument for XCLAIM"));
        int next = 5;
        List<StreamId> ids = new ArrayList<>();
        while (next < call.count() && call.text(next).matches("\\d{1,20}(-\\d{1,20})?")) {
            ids.add(StreamCommands.id(call.text(next++), 0));
        }
        long now = call.cache().now();
        long time = now;
        long count = -1;
        boolean force = false;
        boolean onlyIds = false;
        for (; next < call.count(); next++) {
            switch (call.option(next)) {
                case "idle" -> time = now - call.number(++next);
                case "time" -> time = call.number(++next);
                case "retrycount" -> count = call.number(++next);
                case "force" -> force = true;
                case "justid" -> onlyIds = true;
                case "lastid" -> {
                    StreamId last = StreamCommands.id(call.text(++next), 0);
                    if (last.compareTo(group.last()) > 0) {
                        group.set(last, group.read());
                    }
                }
                default -> throw new CommandError("ERR Unrecognized XCLAIM option '" + call.text(next) + "'");
            }
        }
        Consumer consumer = group.consumer(call.text(3), now);
        consumer.sawAt(now);
        Map<StreamId, List<byte[]>> taken = new LinkedHashMap<>();
        for (StreamId id : ids) {
            List<byte[]> fields = stream.entries().get(id);
            Delivery old = group.pending().get(id);
            if (fields == null) {
                group.acknowledge(id);
            } else if (old == null ? force : now - old.time() >= idle) {
                long deliveries = count >= 0 ? count : (old == null ? 0 : old.count()) + (onlyIds ? 0 : 1);
                group.deliver(id, consumer, Math.min(time, now), deliveries);
                consumer.gotAt(now);
                taken.put(id, fields);
            }
        }
        reply(call.reply(), taken, onlyIds);
        call.settle(call.word(1), stream, Event.STREAM, "xclaim");
    }

    private static void reply(Reply reply, Map<StreamId, List<byte[]>> taken, boolean onlyIds) {
        if (onlyIds) {
            reply.bulks(taken.keySet().stream()
                    .map(id -> id.toString().getBytes(StandardCharsets.US_ASCII))
                    .toList());
        } else {
            StreamCommands.entries(reply, taken, Long.MAX_VALUE);
        }
    }

    static void claimOld(Call call) {
        long idle = Math.max(0, call.number(4, "ERR Invalid min-idle-time argument for XAUTOCLAIM"));
        StreamId from = StreamCommands.border(call.text(5), true);
        long count = CLAIMED_MAX;
        boolean onlyIds = false;
        for (int i = 6; i < call.count(); i++) {
            switch (call.option(i)) {
                case "count" -> {
                    count = call.number(++i, "ERR COUNT must be > 0");
                    if (count <= 0 || count > Long.MAX_VALUE / 16) {
                        throw new CommandError("ERR COUNT must be > 0");
                    }
                }
                case "justid" -> onlyIds = true;
                default -> throw CommandError.syntax();
            }
        }
        Stream stream = requireStream(call);
        StreamGroup group = requireGroup(call, stream);
        long now = call.cache().now();
        Consumer consumer = group.consumer(call.text(3), now);
        consumer.sawAt(now);
        Map<StreamId, List<byte[]>> taken = new LinkedHashMap<>();
        List<byte[]> gone = new ArrayList<>();
        StreamId next = StreamId.MIN;
        long polls = count * 10;
        for (Map.Entry<StreamId, Delivery> each :
                List.copyOf(group.pending().tailMap(from, true).entrySet())) {
            if (polls-- <= 0 || taken.size() + gone.size() >= count) {
                next = each.getKey();
                break;
            }
            StreamId id = each.getKey();
            List<byte[]> fields = stream.entries().get(id);
            if (fields == null) {
                group.acknowledge(id);
                gone.add(id.toString().getBytes(StandardCharsets.US_ASCII));
            } else if (now - each.getValue().time() >= idle) {
                group.deliver(id, consumer, now, each.getValue().count() + (onlyIds ? 0 : 1));
                consumer.gotAt(now);
                taken.put(id, fields);
            }
        }
        call.reply().array(3);
        call.reply().bulk(next.toString());
        reply(call.reply(), taken, onlyIds);
        call.reply().bulks(gone);
        call.settle(call.word(1), stream, Event.STREAM, "xautoclaim");
    }
}
