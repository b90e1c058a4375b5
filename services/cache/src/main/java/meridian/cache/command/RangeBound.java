package meridian.cache.command;

import java.util.Arrays;
import java.util.function.Predicate;
import meridian.cache.data.SortedSet;
import meridian.cache.data.SortedSet.Item;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Numbers;

/** A bound of a sorted set range: by score, or lexicographical. */
final class RangeBound {
    private RangeBound() {}

    /** Two ranks, the second exclusive; the range is empty unless the first is lower. */
    record Places(int from, int to) {
        static final Places NONE = new Places(0, 0);

        int size() {
            return Math.max(0, to - from);
        }
    }

    static Places byScore(SortedSet set, byte[] min, byte[] max) {
        return places(set, isBehindScore(min, true), isBehindScore(max, false));
    }

    static Places byMember(SortedSet set, byte[] min, byte[] max) {
        return places(set, isBehindMember(min, true), isBehindMember(max, false));
    }

    /** Negative ranks count from the end. */
    static Places byRank(SortedSet set, long from, long to) {
        int size = set.size();
        long first = Math.max(0, ListCommands.place(from, size));
        long last = Math.min(size - 1L, ListCommands.place(to, size));
        return first > last ? Places.NONE : new Places((int) first, (int) last + 1);
    }

    private static Places places(SortedSet set, Predicate<Item> min, Predicate<Item> max) {
        return new Places(set.countBefore(min), set.countBefore(max));
    }

    /** @param begin whether it is the start of a range, which includes the bound itself */
    private static Predicate<Item> isBehindScore(byte[] text, boolean begin) {
        boolean open = text.length > 0 && text[0] == '(';
        byte[] number = open ? Arrays.copyOfRange(text, 1, text.length) : text;
        Double border = number.length == 0 ? Double.valueOf(0) : Numbers.parseReal(number);
        if (border == null) {
            throw new CommandError("ERR min or max is not a float");
        }
        return begin == open ? item -> item.score() > border : item -> item.score() >= border;
    }

    private static Predicate<Item> isBehindMember(byte[] text, boolean begin) {
        if (text.length == 1 && text[0] == '-') {
            return _ -> true;
        }
        if (text.length == 1 && text[0] == '+') {
            return _ -> false;
        }
        if (text.length == 0 || (text[0] != '[' && text[0] != '(')) {
            throw new CommandError("ERR min or max not valid string range item");
        }
        byte[] border = Arrays.copyOfRange(text, 1, text.length);
        return begin == (text[0] == '(')
                ? item -> Arrays.compareUnsigned(item.bytes(), border) > 0
                : item -> Arrays.compareUnsigned(item.bytes(), border) >= 0;
    }
}
