package meridian.cache.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.IntStream;
import meridian.cache.data.Stream;
import meridian.cache.data.StreamGroup;
import meridian.cache.data.StreamGroup.Delivery;
import meridian.cache.data.StreamId;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.Command.Keys;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Event;
import meridian.cache.engine.Reply;
import org.jspecify.annotations.Nullable;

/** Stream commands. */
final class StreamCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.STREAM);
    static final String BAD_ID = "ERR Invalid stream ID specified as stream command argument";
    private static final double MILLIS = 1000;

    /** The keys of the read commands: the first half of the arguments after {@code STREAMS}. */
    private static final Keys STREAMS = args -> {
        for (int i = 1; i < args.length; i++) {
            if (new String(args[i], StandardCharsets.ISO_8859_1).equalsIgnoreCase("streams")) {
                int first = i + 1;
                return IntStream.range(first, first + (args.length - first) / 2).toArray();
            }
        }
        return new int[0];
    };

    static final List<Command> ALL = List.of(
            OF.write("xadd", -5, "Adds an entry to a stream.", StreamCommands::add),
            OF.read("xlen", 2, "Returns the number of entries.", call -> {
                Stream stream = stream(call, call.word(1));
                call.reply().number(stream == null ? 0 : stream.size());
            }),
            OF.read("xrange", -4, "Returns a range of entries.", call -> range(call, false)),
            OF.read("xrevrange", -4, "Returns a range of entries in reverse order.", call -> range(call, true)),
            OF.shrink("xdel", -3, "Removes entries.", StreamCommands::delete),
            OF.shrink("xtrim", -4, "Removes the oldest entries.", call -> {
                Stream stream = stream(call, call.word(1));
                Trimming trimming = Trimming.read(call, 2);
                if (trimming.next() != call.count()) {
                    throw CommandError.syntax();
                }
                int removed = stream == null ? 0 : trimming.apply(stream);
                if (stream != null && removed > 0) {
                    call.settle(call.word(1), stream, Event.STREAM, "xtrim");
                }
                call.reply().number(removed);
            }),
            OF.read("xread", -4, STREAMS, "Returns the entries after given IDs, or blocks.", StreamCommands::read)
                    .with(Flag.BLOCKING),
            OF.write(
                            "xreadgroup",
                            -7,
                            STREAMS,
                            "Delivers entries to a group's consumer, or blocks.",
                            StreamCommands::readGroup)
                    .with(Flag.BLOCKING),
            OF.write("xsetid", -3, "Sets the last ID of a stream.", StreamCommands::setId),
            OF.shrink("xack", -4, "Acknowledges entries.", call -> {
                Stream stream = stream(call, call.word(1));
                StreamGroup group = stream == null ? null : stream.groups().get(call.text(2));
                List<StreamId> ids = ids(call, 3);
                call.reply()
                        .number(
                                group == null
                                        ? 0
                                        : ids.stream()
                                                .filter(group::acknowledge)
                                                .count());
            }),
            OF.write("xgroup", -2, Keys.from(2, 2, 1), "Manages the consumer groups of a stream.", GroupCommands::run),
            OF.read("xinfo", -2, Keys.from(2, 2, 1), "Describes a stream and its groups.", GroupCommands::info),
            OF.read("xpending", -3, "Returns a group's pending entries.", GroupCommands::pending),
            OF.write("xclaim", -6, "Claims entries from another consumer.", GroupCommands::claim),
            OF.write("xautoclaim", -6, "Claims entries that have been pending too long.", GroupCommands::claimOld));

    private StreamCommands() {}

    static @Nullable Stream stream(Call call, byte[] key) {
        return call.find(key, Stream.class);
    }

    /** @param missing the default sequence number */
    static StreamId id(String text, long missing) {
        int dash = text.indexOf('-');
        try {
            return new StreamId(
                    Long.parseUnsignedLong(dash < 0 ? text : text.substring(0, dash)),
                    dash < 0 ? missing : Long.parseUnsignedLong(text.substring(dash + 1)));
        } catch (NumberFormatException _) {
            throw new CommandError(BAD_ID);
        }
    }

    static List<StreamId> ids(Call call, int from) {
        List<StreamId> ids = new ArrayList<>();
        for (int i = from; i < call.count(); i++) {
            ids.add(id(call.text(i), 0));
        }
        return ids;
    }

    /** The trimming options. */
    private static final class Trimming {
        static final Trimming NONE = new Trimming(0, 0);
        private static final long ROUGH = 100;

        private final int next;
        private final long most;
        private @Nullable StreamId before;
        private boolean rough;
        private long limit;

        private Trimming(int next, long most) {
            this.next = next;
            this.most = most;
        }

        /** The index of the next argument. */
        int next() {
            return next;
        }

        static Trimming read(Call call, int place) {
            String by = call.option(place);
            if (!by.equals("maxlen") && !by.equals("minid")) {
                throw CommandError.syntax();
            }
            int at = place + 1;
            boolean rough = call.option(at).equals("~");
            at += rough || call.option(at).equals("=") ? 1 : 0;
            long most = by.equals("maxlen") ? call.number(at) : Long.MAX_VALUE;
            if (most < 0) {
                throw new CommandError("ERR The MAXLEN argument must be >= 0.");
            }
            StreamId before = by.equals("minid") ? id(call.text(at), 0) : null;
            at++;
            long limit = 0;
            if (at < call.count() && call.option(at).equals("limit")) {
                if (!rough) {
                    throw new CommandError("ERR syntax error, LIMIT cannot be used without the special ~ option");
                }
                limit = call.number(at + 1);
                at += 2;
            }
            Trimming read = new Trimming(at, most);
            read.before = before;
            read.rough = rough;
            read.limit = limit;
            return read;
        }

        int apply(Stream stream) {
            int removed = 0;
            // Approximate trimming works in batches.
            long spared = rough ? ROUGH : 0;
            if (rough && excess(stream) < spared) {
                return 0;
            }
            while (excess(stream) > 0 && (limit == 0 || removed < limit)) {
                stream.removeFirst();
                removed++;
            }
            return removed;
        }

        private long excess(Stream stream) {
            if (stream.isEmpty()) {
                return 0;
            }
            StreamId border = before;
            return border == null
                    ? stream.size() - most
                    : rough
                            ? stream.entries().headMap(border, false).size()
                            : stream.entries().firstKey().compareTo(border) < 0 ? 1 : 0;
        }
    }

    private static void add(Call call) {
        byte[] key = call.word(1);
        boolean create = true;
        Trimming trimming = Trimming.NONE;
        int next = 2;
        for (boolean option = true; option; ) {
            switch (call.option(next)) {
                case "nomkstream" -> {
                    create = false;
                    next++;
                }
                case "maxlen", "minid" -> {
                    trimming = Trimming.read(call, next);
                    next = trimming.next();
                }
                default -> option = false;
            }
        }
        String wanted = call.text(next);
        if (!wanted.equals("*")) {
            id(wanted.replaceFirst("-\\*$", ""), 0);
        }
        List<byte[]> fields = call.from(next + 1);
        if (fields.isEmpty() || fields.size() % 2 != 0) {
            throw CommandError.arity("xadd");
        }
        Stream found = stream(call, key);
        if (found == null && !create) {
            call.reply().nothing();
            return;
        }
        StreamId id = next(call, found == null ? StreamId.MIN : found.last(), wanted);
        Stream stream = call.findOr(key, Stream.class, Stream::new);
        stream.add(id, List.copyOf(fields));
        if (trimming != Trimming.NONE) {
            trimming.apply(stream);
        }
        call.reply().bulk(id.toString());
        call.settle(key, stream, Event.STREAM, "xadd");
    }

    private static StreamId next(Call call, StreamId last, String wanted) {
        StreamId id;
        if (wanted.equals("*")) {
            long now = call.cache().now();
            id = Long.compareUnsigned(now, last.millis()) > 0 ? new StreamId(now, 0) : last.next();
        } else if (wanted.endsWith("-*")) {
            long millis = id(wanted.substring(0, wanted.length() - 2), 0).millis();
            id = millis == last.millis() ? last.next() : new StreamId(millis, 0);
        } else {
            id = id(wanted, 0);
            if (id.equals(StreamId.MIN)) {
                throw new CommandError("ERR The ID specified in XADD must be greater than 0-0");
            }
        }
        if (id.compareTo(last) <= 0) {
            throw new CommandError("ERR The ID specified in XADD is equal or smaller than the target stream top item");
        }
        return id;
    }

    static void entry(Reply reply, StreamId id, List<byte[]> fields) {
        reply.array(2);
        reply.bulk(id.toString());
        reply.bulks(fields);
    }

    static void entries(Reply reply, Map<StreamId, List<byte[]>> entries, long most) {
        reply.array((int) Math.min(entries.size(), most));
        long left = most;
        for (Map.Entry<StreamId, List<byte[]>> each : entries.entrySet()) {
            if (left-- <= 0) {
                break;
            }
            entry(reply, each.getKey(), each.getValue());
        }
    }

    /**
     * A range bound.
     *
     * @param begin whether it is the lower one
     */
    static StreamId border(String text, boolean begin) {
        if (text.equals("-")) {
            return StreamId.MIN;
        }
        if (text.equals("+")) {
            return StreamId.MAX;
        }
        boolean open = text.startsWith("(");
        StreamId id = id(open ? text.substring(1) : text, begin ? 0 : -1);
        if (!open) {
            return id;
        }
        if (id.equals(begin ? StreamId.MAX : StreamId.MIN)) {
            throw new CommandError(
                    begin ? "ERR invalid start ID for the interval" : "ERR invalid end ID for the interval");
        }
        return begin ? id.next() : id.previous();
    }

    private static void range(Call call, boolean backwards) {
        StreamId from = border(call.text(backwards ? 3 : 2), true);
        StreamId to = border(call.text(backwards ? 2 : 3), false);
        long count = Long.MAX_VALUE;
        if (call.count() > 4) {
            if (call.count() != 6 || !call.option(4).equals("count")) {
                throw CommandError.syntax();
            }
            count = Math.max(0, call.number(5));
        }
        Stream stream = stream(call, call.word(1));
        if (stream != null && count == 0) {
            call.reply().noArray();
            return;
        }
        if (stream == null || from.compareTo(to) > 0) {
            call.reply().array(0);
            return;
        }
        NavigableMap<StreamId, List<byte[]>> found = stream.entries().subMap(from, true, to, true);
        entries(call.reply(), first(backwards ? found.descendingMap() : found, count), Long.MAX_VALUE);
    }

    /** Counting a long range would take longer than returning its first entries. */
    private static Map<StreamId, List<byte[]>> first(Map<StreamId, List<byte[]>> entries, long count) {
        Map<StreamId, List<byte[]>> first = new LinkedHashMap<>();
        for (Map.Entry<StreamId, List<byte[]>> each : entries.entrySet()) {
            if (first.size() >= count) {
                break;
            }
            first.put(each.getKey(), each.getValue());
        }
        return first;
    }

    private static void delete(Call call) {
        List<StreamId> ids = ids(call, 2);
        Stream stream = stream(call, call.word(1));
        long removed = stream == null ? 0 : ids.stream().filter(stream::remove).count();
        if (stream != null && removed > 0) {
            call.settle(call.word(1), stream, Event.STREAM, "xdel");
        }
        call.reply().number(removed);
    }

    private static void require(boolean holds, String error) {
        if (!holds) {
            throw new CommandError(error);
        }
    }

    private static void setId(Call call) {
        StreamId id = id(call.text(2), 0);
        Long added = null;
        StreamId deleted = null;
        for (int i = 3; i < call.count(); i += 2) {
            switch (call.option(i)) {
                case "entriesadded" -> {
                    added = call.number(i + 1);
                    require(added >= 0, "ERR entries_added must be positive");
                }
                case "maxdeletedid" -> {
                    deleted = id(call.text(i + 1), 0);
                    require(
                            id.compareTo(deleted) >= 0,
                            "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
                }
                default -> throw CommandError.syntax();
            }
        }
        Stream stream = stream(call, call.word(1));
        if (stream == null) {
            throw new CommandError(CommandError.NO_KEY);
        }
        require(
                id.compareTo(stream.maxDeleted()) >= 0,
                "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id");
        require(
                stream.isEmpty() || id.compareTo(stream.entries().lastKey()) >= 0,
                "ERR The ID specified in XSETID is smaller than the target stream top item");
        require(
                added == null || added >= stream.size(),
                "ERR The entries_added specified in XSETID is smaller than the target stream length");
        stream.set(id, added, StreamId.MIN.equals(deleted) ? null : deleted);
        call.settle(call.word(1), stream, Event.STREAM, "xsetid");
        call.reply().ok();
    }

    /** The options before {@code STREAMS}, and the keys and IDs after it. */
    private static final class Reading {
        private final List<byte[]> keys = new ArrayList<>();
        private int places;
        private long count = Long.MAX_VALUE;
        private double seconds = -1;
        private boolean done;

        static Reading read(Call call, int from) {
            Reading reading = new Reading();
            int i = from;
            for (; !call.option(i).equals("streams"); i++) {
                switch (call.option(i)) {
                    case "count" -> reading.count = call.number(++i) <= 0 ? Long.MAX_VALUE : call.number(i);
                    case "block" -> {
                        long millis = call.number(++i, "ERR timeout is not an integer or out of range");
                        if (millis < 0) {
                            throw new CommandError("ERR timeout is negative");
                        }
                        reading.seconds = millis / MILLIS;
                    }
                    case "noack" -> reading.done = true;
                    default -> throw CommandError.syntax();
                }
            }
            int args = call.count() - i - 1;
            if (args == 0 || args % 2 != 0) {
                throw new CommandError("ERR Unbalanced '" + call.option(0)
                        + "' list of streams: for each stream key an ID or '$' must be specified.");
            }
            reading.keys.addAll(call.from(i + 1).subList(0, args / 2));
            reading.places = i + 1 + args / 2;
            return reading;
        }
    }

    private static void read(Call call) {
        Reading reading = Reading.read(call, 1);
        List<Runnable> replies = new ArrayList<>();
        for (int i = 0; i < reading.keys.size(); i++) {
            byte[] key = reading.keys.get(i);
            int place = reading.places + i;
            Stream stream = stream(call, key);
            String text = call.text(place);
            if (text.equals("$")) {
                // Fixed now, so that retries use the same ID.
                StreamId last = stream == null ? StreamId.MIN : stream.last();
                call.args()[place] = last.toString().getBytes(StandardCharsets.US_ASCII);
            }
            StreamId from = id(call.text(place), 0);
            if (stream != null && from.compareTo(stream.last()) < 0) {
                Map<StreamId, List<byte[]>> news = first(stream.entries().tailMap(from, false), reading.count);
                if (!news.isEmpty()) {
                    replies.add(() -> {
                        stream(call.reply(), key);
                        entries(call.reply(), news, Long.MAX_VALUE);
                    });
                }
            }
        }
        reply(call, reading, replies);
    }

    /** Replies with each non-empty stream, or blocks. */
    private static void reply(Call call, Reading reading, List<Runnable> streams) {
        if (streams.isEmpty()) {
            await(call, reading);
        } else {
            streams(call.reply(), streams.size());
            streams.forEach(Runnable::run);
        }
    }

    private static void await(Call call, Reading reading) {
        if (reading.seconds < 0) {
            call.reply().noArray();
        } else {
            call.await(reading.keys, reading.seconds, Reply::noArray);
        }
    }

    private static void streams(Reply reply, int count) {
        if (reply.isResp3()) {
            reply.map(count);
        } else {
            reply.array(count);
        }
    }

    private static void stream(Reply reply, byte[] key) {
        if (!reply.isResp3()) {
            reply.array(2);
        }
        reply.bulk(key);
    }

    private static void readGroup(Call call) {
        if (!call.option(1).equals("group")) {
            throw CommandError.syntax();
        }
        Reading reading = Reading.read(call, 4);
        List<Runnable> replies = new ArrayList<>();
        for (int i = 0; i < reading.keys.size(); i++) {
            byte[] key = reading.keys.get(i);
            Stream stream = stream(call, key);
            StreamGroup group = stream == null ? null : stream.groups().get(call.text(2));
            if (stream == null || group == null) {
                throw new CommandError("NOGROUP No such key '" + new String(key, StandardCharsets.UTF_8)
                        + "' or consumer group '" + call.text(2) + "' in XREADGROUP with GROUP option");
            }
            StreamGroup.Consumer consumer =
                    group.consumer(call.text(3), call.cache().now());
            consumer.sawAt(call.cache().now());
            String place = call.text(reading.places + i);
            if (place.equals(">")) {
                Map<StreamId, List<byte[]>> news = first(stream.entries().tailMap(group.last(), false), reading.count);
                if (!news.isEmpty()) {
                    replies.add(() -> {
                        stream(call.reply(), key);
                        entries(call.reply(), news, Long.MAX_VALUE);
                    });
                    deliver(call, stream, group, consumer, news, reading.done);
                    call.settle(key, stream, Event.STREAM, "xreadgroup");
                }
            } else {
                NavigableMap<StreamId, Delivery> own = consumer.pending().tailMap(id(place, 0), false);
                replies.add(() -> {
                    stream(call.reply(), key);
                    history(call, stream, own, reading.count);
                });
            }
        }
        reply(call, reading, replies);
    }

    private static void deliver(
            Call call,
            Stream stream,
            StreamGroup group,
            StreamGroup.Consumer consumer,
            Map<StreamId, List<byte[]>> news,
            boolean done) {
        long now = call.cache().now();
        consumer.gotAt(now);
        for (StreamId id : news.keySet()) {
            long read = group.read();
            if (read != StreamGroup.UNKNOWN && !stream.hasGapFrom(id)) {
                read++;
            } else {
                read = stream.readUpTo(id);
            }
            group.set(id, read);
            if (!done) {
                group.deliver(id, consumer, now, 1);
            }
        }
    }

    /** A consumer's pending entries; only the IDs of deleted ones. */
    private static void history(Call call, Stream stream, NavigableMap<StreamId, Delivery> own, long most) {
        List<Map.Entry<StreamId, Delivery>> shown =
                own.entrySet().stream().limit(most).toList();
        call.reply().array(shown.size());
        for (Map.Entry<StreamId, Delivery> each : shown) {
            List<byte[]> fields = stream.entries().get(each.getKey());
            if (fields == null) {
                call.reply().array(2);
                call.reply().bulk(each.getKey().toString());
                call.reply().noArray();
            } else {
                each.getValue().again(call.cache().now());
                entry(call.reply(), each.getKey(), fields);
            }
        }
    }

    /** For commands that need the key to exist. */
    static Stream require(Call call, byte[] key, String problem) {
        Stream stream = stream(call, key);
        if (stream == null) {
            throw new CommandError(problem);
        }
        return stream;
    }
}
