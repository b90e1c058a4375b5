package meridian.cache.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.cache.data.ByteList;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.Command.Keys;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Event;
import meridian.cache.engine.Reply;
import org.jspecify.annotations.Nullable;

/** List commands, including the blocking ones. */
final class ListCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.LIST);

    static final List<Command> ALL = List.of(
            OF.write("lpush", -3, "Adds elements at the head of a list.", call -> push(call, true, true)),
            OF.write("rpush", -3, "Adds elements at the tail of a list.", call -> push(call, false, true)),
            OF.write("lpushx", -3, "Adds elements at the head of an existing list.", call -> push(call, true, false)),
            OF.write("rpushx", -3, "Adds elements at the tail of an existing list.", call -> push(call, false, false)),
            OF.shrink("lpop", -2, "Removes the first elements of a list.", call -> pop(call, true)),
            OF.shrink("rpop", -2, "Removes the last elements of a list.", call -> pop(call, false)),
            OF.read("llen", 2, "Returns the length of a list.", call -> {
                ByteList list = list(call, call.word(1));
                call.reply().number(list == null ? 0 : list.size());
            }),
            OF.read("lrange", 4, "Returns elements of a list.", ListCommands::range),
            OF.read("lindex", 3, "Returns an element of a list by index.", ListCommands::index),
            OF.write("lset", 4, "Replaces an element of a list.", ListCommands::set),
            OF.shrink("lrem", 4, "Removes elements by value.", ListCommands::remove),
            OF.shrink("ltrim", 4, "Trims a list to a range.", ListCommands::trim),
            OF.write("linsert", 5, "Inserts an element before or after another.", ListCommands::insert),
            OF.read("lpos", -3, "Returns the indexes of matching elements.", ListCommands::position),
            OF.write(
                    "lmove",
                    5,
                    Keys.from(1, 2, 1),
                    "Moves an element from one list to another.",
                    call -> move(call, isHead(call, 3), isHead(call, 4), null)),
            OF.write(
                    "rpoplpush",
                    3,
                    Keys.from(1, 2, 1),
                    "Moves the last element to the head of another list.",
                    call -> move(call, false, true, null)),
            OF.write(
                            "blmove",
                            6,
                            Keys.from(1, 2, 1),
                            "Moves an element, or blocks until there is one.",
                            call -> move(call, isHead(call, 3), isHead(call, 4), seconds(call, 5)))
                    .with(Flag.BLOCKING),
            OF.write(
                            "brpoplpush",
                            4,
                            Keys.from(1, 2, 1),
                            "Moves the last element to another list, or blocks.",
                            call -> move(call, false, true, seconds(call, 3)))
                    .with(Flag.BLOCKING),
            OF.shrink(
                            "blpop",
                            -3,
                            Keys.from(1, -2, 1),
                            "Pops the first element of a list, or blocks.",
                            call -> awaitPop(call, true))
                    .with(Flag.BLOCKING),
            OF.shrink(
                            "brpop",
                            -3,
                            Keys.from(1, -2, 1),
                            "Pops the last element of a list, or blocks.",
                            call -> awaitPop(call, false))
                    .with(Flag.BLOCKING),
            OF.shrink(
                    "lmpop",
                    -4,
                    Keys.counted(1),
                    "Pops elements from the first non-empty list.",
                    call -> popMany(call, 1, null)),
            OF.shrink(
                            "blmpop",
                            -5,
                            Keys.counted(2),
                            "Pops elements from the first non-empty list, or blocks.",
                            call -> popMany(call, 2, seconds(call, 1)))
                    .with(Flag.BLOCKING));

    private ListCommands() {}

    static @Nullable ByteList list(Call call, byte[] key) {
        return call.find(key, ByteList.class);
    }

    /** The timeout. */
    static double seconds(Call call, int place) {
        double seconds = call.real(place, "ERR timeout is not a float or out of range");
        if (seconds < 0) {
            throw new CommandError("ERR timeout is negative");
        }
        if (Double.isInfinite(seconds) || seconds > Integer.MAX_VALUE) {
            throw new CommandError("ERR timeout is out of range");
        }
        return seconds;
    }

    private static boolean isHead(Call call, int place) {
        return switch (call.option(place)) {
            case "left" -> true;
            case "right" -> false;
            default -> throw CommandError.syntax();
        };
    }

    private static void push(Call call, boolean head, boolean create) {
        byte[] key = call.word(1);
        ByteList list = create ? call.findOr(key, ByteList.class, ByteList::new) : list(call, key);
        if (list == null) {
            call.reply().number(0);
            return;
        }
        for (int i = 2; i < call.count(); i++) {
            if (head) {
                list.addFirst(call.word(i));
            } else {
                list.addLast(call.word(i));
            }
        }
        call.reply().number(list.size());
        call.settle(key, list, Event.LIST, head ? "lpush" : "rpush");
    }

    private static byte[] take(ByteList list, boolean head) {
        return head ? list.removeFirst() : list.removeLast();
    }

    private static void pop(Call call, boolean head) {
        long count = -1;
        if (call.count() > 3) {
            throw CommandError.arity(call.option(0));
        }
        if (call.count() == 3) {
            count = call.number(2, "ERR value is out of range, must be positive");
            if (count < 0) {
                throw new CommandError("ERR value is out of range, must be positive");
            }
        }
        byte[] key = call.word(1);
        ByteList list = list(call, key);
        if (list == null) {
            if (count < 0) {
                call.reply().nothing();
            } else {
                call.reply().noArray();
            }
        } else if (count < 0) {
            call.reply().bulk(take(list, head));
            settlePop(call, key, list, head);
        } else if (count == 0) {
            call.reply().array(0);
        } else {
            popInto(call.reply(), list, head, count);
            settlePop(call, key, list, head);
        }
    }

    private static void popInto(Reply reply, ByteList list, boolean head, long count) {
        int taken = (int) Math.min(count, list.size());
        reply.array(taken);
        for (int i = 0; i < taken; i++) {
            reply.bulk(take(list, head));
        }
    }

    private static void settlePop(Call call, byte[] key, ByteList list, boolean head) {
        call.settle(key, list, Event.LIST, head ? "lpop" : "rpop");
    }

    /** An index; negative ones count from the end. */
    static long place(long index, int size) {
        return index < 0 ? index + size : index;
    }

    private static void range(Call call) {
        ByteList list = list(call, call.word(1));
        int size = list == null ? 0 : list.size();
        long from = Math.max(0, place(call.number(2), size));
        long to = Math.min(size - 1L, place(call.number(3), size));
        if (list == null || from > to) {
            call.reply().array(0);
            return;
        }
        call.reply().array((int) (to - from + 1));
        for (long i = from; i <= to; i++) {
            call.reply().bulk(list.get((int) i));
        }
    }

    private static void index(Call call) {
        ByteList list = list(call, call.word(1));
        long index = call.number(2);
        long place = list == null ? -1 : place(index, list.size());
        call.reply().bulkOrNull(list == null || place < 0 || place >= list.size() ? null : list.get((int) place));
    }

    private static void set(Call call) {
        byte[] key = call.word(1);
        ByteList list = list(call, key);
        if (list == null) {
            throw new CommandError(CommandError.NO_KEY);
        }
        long place = place(call.number(2), list.size());
        if (place < 0 || place >= list.size()) {
            throw new CommandError("ERR index out of range");
        }
        list.set((int) place, call.word(3));
        call.settle(key, list, Event.LIST, "lset");
        call.reply().ok();
    }

    private static void remove(Call call) {
        byte[] key = call.word(1);
        int count = call.index(2);
        ByteList list = list(call, key);
        int removed = list == null ? 0 : list.remove(call.word(3), count);
        if (list != null && removed > 0) {
            call.settle(key, list, Event.LIST, "lrem");
        }
        call.reply().number(removed);
    }

    private static void trim(Call call) {
        byte[] key = call.word(1);
        long from = call.number(2);
        long to = call.number(3);
        ByteList list = list(call, key);
        if (list != null) {
            int size = list.size();
            long first = Math.max(0, place(from, size));
            long last = Math.min(size - 1L, place(to, size));
            long behind = first > last ? 0 : size - 1 - last;
            for (long i = first > last ? size : first; i > 0; i--) {
                list.removeFirst();
            }
            for (long i = behind; i > 0; i--) {
                list.removeLast();
            }
            call.settle(key, list, Event.LIST, "ltrim");
        }
        call.reply().ok();
    }

    private static void insert(Call call) {
        String where = call.option(2);
        if (!where.equals("before") && !where.equals("after")) {
            throw CommandError.syntax();
        }
        byte[] key = call.word(1);
        ByteList list = list(call, key);
        if (list == null) {
            call.reply().number(0);
            return;
        }
        for (int i = 0; i < list.size(); i++) {
            if (Arrays.equals(list.get(i), call.word(3))) {
                list.add(where.equals("before") ? i : i + 1, call.word(4));
                call.settle(key, list, Event.LIST, "linsert");
                call.reply().number(list.size());
                return;
            }
        }
        call.reply().number(-1);
    }

    private static void position(Call call) {
        long rank = 1;
        long count = -1;
        long most = 0;
        for (int i = 3; i < call.count(); i += 2) {
            switch (call.option(i)) {
                case "rank" -> {
                    rank = call.number(i + 1);
                    if (rank == 0) {
                        throw new CommandError("ERR RANK can't be zero: use 1 to start from the first match, 2 from the"
                                + " second ... or use negative to start from the end of the list");
                    }
                    if (rank == Long.MIN_VALUE) {
                        throw new CommandError(CommandError.NO_INTEGER);
                    }
                }
                case "count" -> count = notNegative(call, i + 1, "COUNT");
                case "maxlen" -> most = notNegative(call, i + 1, "MAXLEN");
                default -> throw CommandError.syntax();
            }
        }
        ByteList list = list(call, call.word(1));
        List<Integer> found = list == null ? List.of() : positions(list, call.word(2), rank, count, most);
        if (count >= 0) {
            call.reply().array(found.size());
            found.forEach(each -> call.reply().number(each));
        } else if (found.isEmpty()) {
            call.reply().nothing();
        } else {
            call.reply().number(found.getFirst());
        }
    }

    private static long notNegative(Call call, int place, String name) {
        String error = "ERR " + name + " can't be negative";
        long value = call.number(place, error);
        if (value < 0) {
            throw new CommandError(error);
        }
        return value;
    }

    private static List<Integer> positions(ByteList list, byte[] element, long rank, long count, long most) {
        List<Integer> found = new ArrayList<>();
        long wanted = count < 0 ? 1 : count == 0 ? Long.MAX_VALUE : count;
        long toSkip = Math.abs(rank) - 1;
        long compared = most == 0 ? list.size() : Math.min(most, list.size());
        for (int i = 0; i < compared && found.size() < wanted; i++) {
            int place = rank > 0 ? i : list.size() - 1 - i;
            if (Arrays.equals(list.get(place), element) && toSkip-- <= 0) {
                found.add(place);
            }
        }
        return found;
    }

    /** @param seconds null for the non-blocking form */
    private static void move(Call call, boolean fromHead, boolean toHead, @Nullable Double seconds) {
        byte[] from = call.word(1);
        byte[] to = call.word(2);
        ByteList source = list(call, from);
        if (source == null) {
            if (seconds == null) {
                call.reply().nothing();
            } else {
                call.await(List.of(from), seconds, Reply::nothing);
            }
            return;
        }
        ByteList target = Arrays.equals(from, to) ? source : list(call, to);
        byte[] element = take(source, fromHead);
        if (target == null) {
            target = call.findOr(to, ByteList.class, ByteList::new);
        }
        if (toHead) {
            target.addFirst(element);
        } else {
            target.addLast(element);
        }
        call.reply().bulk(element);
        call.settle(to, target, Event.LIST, toHead ? "lpush" : "rpush");
        if (source != target) {
            settlePop(call, from, source, fromHead);
        }
    }

    private static void awaitPop(Call call, boolean head) {
        double seconds = seconds(call, call.count() - 1);
        List<byte[]> keys = call.from(1).subList(0, call.count() - 2);
        for (byte[] key : keys) {
            ByteList list = list(call, key);
            if (list != null) {
                call.reply().array(2);
                call.reply().bulk(key);
                call.reply().bulk(take(list, head));
                settlePop(call, key, list, head);
                return;
            }
        }
        call.await(keys, seconds, Reply::noArray);
    }

    /** The keys after a numkeys argument. */
    static List<byte[]> countedKeys(Call call, int place) {
        long count = call.number(place, "ERR numkeys should be greater than 0");
        if (count <= 0) {
            throw new CommandError("ERR numkeys should be greater than 0");
        }
        if (count > call.count() - place - 1) {
            throw CommandError.syntax();
        }
        return call.from(place + 1).subList(0, (int) count);
    }

    private static void popMany(Call call, int place, @Nullable Double seconds) {
        List<byte[]> keys = countedKeys(call, place);
        int next = place + 1 + keys.size();
        boolean head = isHead(call, next);
        long count = count(call, next + 1);
        for (byte[] key : keys) {
            ByteList list = list(call, key);
            if (list != null) {
                call.reply().array(2);
                call.reply().bulk(key);
                popInto(call.reply(), list, head, count);
                settlePop(call, key, list, head);
                return;
            }
        }
        if (seconds == null) {
            call.reply().noArray();
        } else {
            call.await(keys, seconds, Reply::noArray);
        }
    }

    /** {@code COUNT n} at the end of a command, or 1. */
    static long count(Call call, int place) {
        if (place == call.count()) {
            return 1;
        }
        if (!call.option(place).equals("count") || call.count() != place + 2) {
            throw CommandError.syntax();
        }
        long count = call.number(place + 1, "ERR count should be greater than 0");
        if (count <= 0) {
            throw new CommandError("ERR count should be greater than 0");
        }
        return count;
    }
}
