package meridian.cache.command;

import java.util.Arrays;
import java.util.function.Predicate;
import meridian.cache.data.SortedSet;
import meridian.cache.data.SortedSet.Item;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Numbers;

/** Where a range of a sorted set begins or ends: by the score, or by the member where all scores are the same. */
final class RangeBound {
    private RangeBound() {}

    /** Two places, the second one behind the last element; the first is not before it if the range is empty. */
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

    /** From one place to another, both of which may be counted from the end. */
    static Places byRank(SortedSet set, long from, long to) {
        int size = set.size();
        long first = Math.max(0, ListCommands.place(from, size));
        long last = Math.min(size - 1L, ListCommands.place(to, size));
        return first > last ? Places.NONE : new Places((int) first, (int) last + 1);
    }

    private static Places places(SortedSet set, Predicate<Item> min, Predicate<Item> max) {
        return new Places(set.countBefore(min), set.countBefore(max));
    }

    /** @param begin is it the beginning of a range? Then the border itself is behind it */
    private static Predicate<Item> isBehindScore(byte[] text, boolean begin) {
        boolean open = text.length > 0 && text[0] == '(';
        Double border = Numbers.parseReal(open ? Arrays.copyOfRange(text, 1, text.length) : text);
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
