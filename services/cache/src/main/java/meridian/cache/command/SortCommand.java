package meridian.cache.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import meridian.cache.data.ByteHash;
import meridian.cache.data.ByteList;
import meridian.cache.data.ByteSet;
import meridian.cache.data.Collection;
import meridian.cache.data.Keyspace;
import meridian.cache.data.SortedSet;
import meridian.cache.engine.Args;
import meridian.cache.engine.Call;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Event;
import meridian.cache.engine.Numbers;
import org.jspecify.annotations.Nullable;

/** {@code SORT}, with its BY and GET patterns. */
final class SortCommand {
    private static final byte[] ELEMENT = "#".getBytes(StandardCharsets.US_ASCII);

    /** A short command can fetch the same long value a million times. */
    private static final long FETCHED_MAX = 64 << 20;

    private final Call call;
    private final List<byte[]> got = new ArrayList<>();
    private byte @Nullable [] by;
    private byte @Nullable [] target;
    private boolean backwards;
    private boolean asText;
    private long offset;
    private long count = -1;
    private long fetched;

    private SortCommand(Call call) {
        this.call = call;
    }

    static void run(Call call) {
        SortCommand sort = new SortCommand(call);
        sort.read();
        sort.requireAccess();
        sort.reply();
    }

    private void read() {
        for (int i = 2; i < call.count(); i++) {
            switch (call.option(i)) {
                case "asc" -> backwards = false;
                case "desc" -> backwards = true;
                case "alpha" -> asText = true;
                case "limit" -> {
                    offset = Math.max(0, call.number(++i));
                    count = call.number(++i);
                }
                case "by" -> by = call.word(++i);
                case "get" -> got.add(call.word(++i));
                case "store" -> {
                    target = call.word(++i);
                    if (call.option(0).equals("sort_ro")) {
                        throw CommandError.syntax();
                    }
                }
                default -> throw CommandError.syntax();
            }
        }
    }

    /** A pattern can read any key. */
    private void requireAccess() {
        if ((by != null && contains(by, '*')) || got.stream().anyMatch(pattern -> contains(pattern, '*'))) {
            call.requireAllowed(Args.of("randomkey"));
        }
    }

    private List<byte[]> elements() {
        long address = call.db().find(call.word(1));
        if (address == Keyspace.NONE) {
            return new ArrayList<>();
        }
        Collection found = call.db().keys().collection(address);
        return switch (found) {
            case ByteList list -> {
                List<byte[]> all = new ArrayList<>();
                for (int i = 0; i < list.size(); i++) {
                    all.add(list.get(i));
                }
                yield all;
            }
            case ByteSet set -> {
                List<byte[]> all = set.all();
                if (target != null) {
                    // Replicas and restarted nodes repeat the command, and their sets have another order.
                    all.sort(Arrays::compareUnsigned);
                }
                yield all;
            }
            case SortedSet set ->
                new ArrayList<>(set.range(0, set.size()).stream()
                        .map(SortedSet.Item::bytes)
                        .toList());
            case null, default -> throw new CommandError(CommandError.WRONG_TYPE);
        };
    }

    private void reply() {
        List<byte[]> elements = elements();
        boolean ordered = by == null || contains(by, '*');
        if (ordered) {
            order(elements);
        } else if (backwards) {
            Collections.reverse(elements);
        }
        int from = (int) Math.min(offset, elements.size());
        int to = count < 0 ? elements.size() : (int) (from + Math.min(elements.size() - from, count));
        List<byte @Nullable []> result = new ArrayList<>();
        for (byte[] element : elements.subList(from, to)) {
            if (got.isEmpty()) {
                result.add(element);
            }
            got.forEach(pattern -> result.add(fetch(pattern, element)));
        }
        if (target == null) {
            call.reply().array(result.size());
            result.forEach(call.reply()::bulkOrNull);
        } else {
            ByteList list = new ByteList();
            result.forEach(each -> list.addLast(each == null ? new byte[0] : each));
            call.store(target, list, Event.LIST, "sortstore");
            call.reply().number(list.size());
        }
    }

    private void order(List<byte[]> elements) {
        IdentityHashMap<byte[], byte[]> texts = new IdentityHashMap<>();
        IdentityHashMap<byte[], Double> numbers = new IdentityHashMap<>();
        for (byte[] element : elements) {
            byte[] weight = by == null ? element : fetch(by, element);
            texts.put(element, weight == null ? new byte[0] : weight);
            if (!asText) {
                Double number = weight == null || weight.length == 0 ? Double.valueOf(0) : Numbers.parseReal(weight);
                if (number == null) {
                    throw new CommandError("ERR One or more scores can't be converted into double");
                }
                numbers.put(element, number);
            }
        }
        Comparator<byte[]> order =
                asText ? Comparator.comparing(texts::get, Arrays::compareUnsigned) : Comparator.comparing(numbers::get);
        order = by == null ? order : order.thenComparing(Arrays::compareUnsigned);
        order = asText ? order : order.thenComparing(Arrays::compareUnsigned);
        elements.sort(backwards ? order.reversed() : order);
    }

    private static boolean contains(byte[] text, char c) {
        return new String(text, StandardCharsets.ISO_8859_1).indexOf(c) >= 0;
    }

    private byte @Nullable [] fetch(byte[] pattern, byte[] element) {
        byte[] found = poll(pattern, element);
        fetched += Args.OVERHEAD + (found == null ? 0 : found.length);
        if (fetched > FETCHED_MAX) {
            throw new CommandError(
                    "ERR BY and GET fetch more than " + (FETCHED_MAX >> 20) + " MiB: sort fewer elements");
        }
        return found;
    }

    /** The value of the key or hash field that the pattern names, with the element substituted for its asterisk. */
    private byte @Nullable [] poll(byte[] pattern, byte[] element) {
        if (Arrays.equals(pattern, ELEMENT)) {
            return element;
        }
        String text = new String(pattern, StandardCharsets.ISO_8859_1);
        int star = text.indexOf('*');
        if (star < 0) {
            return null;
        }
        int arrow = text.indexOf("->", star);
        boolean field = arrow >= 0 && arrow + 2 < text.length();
        String key = text.substring(0, star)
                + new String(element, StandardCharsets.ISO_8859_1)
                + text.substring(star + 1, field ? arrow : text.length());
        long address = call.db().find(key.getBytes(StandardCharsets.ISO_8859_1));
        if (address == Keyspace.NONE) {
            return null;
        }
        Collection found = call.db().keys().collection(address);
        if (field) {
            return found instanceof ByteHash hash
                    ? hash.get(text.substring(arrow + 2).getBytes(StandardCharsets.ISO_8859_1))
                    : null;
        }
        return found == null ? call.db().keys().text(address).copy() : null;
    }
}
