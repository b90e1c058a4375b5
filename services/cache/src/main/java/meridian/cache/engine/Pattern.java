package meridian.cache.engine;

/** Patterns with {@code *}, {@code ?}, {@code [a-z]} and {@code \}. */
public final class Pattern {
    private static final int STEPS_PER_BYTE = 64;

    private Pattern() {}

    /**
     * Takes time in proportion to the sum of both lengths.
     *
     * @throws CommandError if the pattern would backtrack for longer
     */
    public static boolean matches(byte[] pattern, byte[] text) {
        int p = 0;
        int t = 0;
        int star = -1;
        int retry = 0;
        long steps = STEPS_PER_BYTE * ((long) pattern.length + text.length);
        while (t < text.length) {
            int next = p < pattern.length && pattern[p] != '*' ? step(pattern, p, text[t]) : -1;
            steps -= Math.max(1, Math.abs(next) - p);
            if (steps < 0) {
                throw new CommandError("ERR pattern is too complex");
            }
            if (next >= 0) {
                p = next;
                t++;
            } else if (p < pattern.length && pattern[p] == '*') {
                star = ++p;
                retry = t;
            } else if (star >= 0) {
                p = star;
                t = ++retry;
            } else {
                return false;
            }
        }
        while (p < pattern.length && pattern[p] == '*') {
            p++;
        }
        return p == pattern.length;
    }

    /** The index after the pattern item for one byte, or a negative number if it does not match. */
    private static int step(byte[] pattern, int at, byte c) {
        return switch (pattern[at]) {
            case '?' -> at + 1;
            case '[' -> set(pattern, at + 1, c);
            case '\\' -> {
                int literal = at + 1 < pattern.length ? at + 1 : at;
                yield pattern[literal] == c ? literal + 1 : -1;
            }
            default -> pattern[at] == c ? at + 1 : -1;
        };
    }

    private static int set(byte[] pattern, int begin, byte c) {
        int at = begin;
        boolean not = at < pattern.length && pattern[at] == '^';
        at += not ? 1 : 0;
        boolean found = false;
        int value = c & 0xFF;
        for (; at < pattern.length && pattern[at] != ']'; at++) {
            if (pattern[at] == '\\' && at + 1 < pattern.length) {
                at++;
                found |= pattern[at] == c;
            } else if (at + 2 < pattern.length && pattern[at + 1] == '-') {
                int low = Math.min(pattern[at] & 0xFF, pattern[at + 2] & 0xFF);
                int high = Math.max(pattern[at] & 0xFF, pattern[at + 2] & 0xFF);
                found |= value >= low && value <= high;
                at += 2;
            } else {
                found |= pattern[at] == c;
            }
        }
        int end = Math.min(at + 1, pattern.length);
        return found == not ? -end : end;
    }
}
