package meridian.cache.script;

import java.util.HexFormat;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Matches a Lua 5.1 pattern against a string by backtracking, within the script's limits. */
final class LuaPattern {
    static final int NO_MATCH = -1;

    private static final int CAPTURES_MAX = 32;
    private static final int DEPTH_MAX = 200;

    // In place of a capture's length.
    private static final int OPEN = -1;
    private static final int POSITION = -2;

    private final LuaString subject;
    private final LuaString pattern;
    private final Limits limits = Limits.current();
    private final int[] starts = new int[CAPTURES_MAX];
    private final int[] lengths = new int[CAPTURES_MAX];
    private int captures;
    private int depth;

    LuaPattern(LuaString subject, LuaString pattern) {
        this.subject = subject;
        this.pattern = pattern;
    }

    boolean isAnchored() {
        return at(0) == '^';
    }

    /** Returns the end of the match that starts at this index, or {@link #NO_MATCH}. */
    int matchAt(int start, boolean skipAnchor) {
        captures = 0;
        return match(start, skipAnchor ? 1 : 0);
    }

    /** The captures of the last match, or the whole match if the pattern has none. */
    Varargs capturesOr(int start, int end) {
        return captures == 0 ? subject.substring(start, end) : captures();
    }

    Varargs captures() {
        LuaValue[] values = new LuaValue[captures];
        for (int i = 0; i < captures; i++) {
            if (lengths[i] == OPEN) {
                throw new LuaError("unfinished capture");
            }
            values[i] = lengths[i] == POSITION
                    ? LuaValue.valueOf(starts[i] + 1)
                    : subject.substring(starts[i], starts[i] + lengths[i]);
        }
        return LuaValue.varargsOf(values);
    }

    /** The pattern's byte at this index, or -1 at its end. */
    private int at(int p) {
        return p < pattern.length() ? pattern.luaByte(p) : -1;
    }

    private int match(int s, int p) {
        if (++depth > DEPTH_MAX) {
            throw new LuaError("pattern too complex");
        }
        int end = matchItems(s, p);
        depth--;
        return end;
    }

    /** @param start in the subject, as {@code s} is everywhere here; {@code p} is an index in the pattern */
    private int matchItems(int start, int firstItem) {
        int s = start;
        int p = firstItem;
        while (s != NO_MATCH && p < pattern.length()) {
            limits.step();
            int escaped = at(p) == '%' ? at(p + 1) : -1;
            if (at(p) == '(' || at(p) == ')') {
                return at(p) == '(' ? openCapture(s, p + 1) : closeCapture(s, p + 1);
            } else if (at(p) == '$' && p + 1 == pattern.length()) {
                return s == subject.length() ? s : NO_MATCH;
            } else if (escaped == 'b') {
                s = balanced(s, p + 2);
                p += 4;
            } else if (escaped == 'f') {
                s = frontier(s, p + 2);
                p = classEnd(p + 2);
            } else if (escaped >= '0' && escaped <= '9') {
                s = backReference(s, escaped - '1');
                p += 2;
            } else {
                int next = classEnd(p);
                if ("?*+-".indexOf(at(next)) >= 0) {
                    return repeated(s, p, next);
                }
                s = matchesOne(s, p, next) ? s + 1 : NO_MATCH;
                p = next;
            }
        }
        return s;
    }

    private int repeated(int s, int p, int quantifier) {
        int kind = at(quantifier);
        if (kind == '-') {
            for (int i = s; true; i++) {
                int end = match(i, quantifier + 1);
                limits.step();
                if (end != NO_MATCH || !matchesOne(i, p, quantifier)) {
                    return end;
                }
            }
        }
        int count = 0;
        while ((kind != '?' || count == 0) && matchesOne(s + count, p, quantifier)) {
            limits.step();
            count++;
        }
        for (; count >= (kind == '+' ? 1 : 0); count--) {
            int end = match(s + count, quantifier + 1);
            if (end != NO_MATCH) {
                return end;
            }
        }
        return NO_MATCH;
    }

    private int openCapture(int s, int p) {
        if (captures == CAPTURES_MAX) {
            throw new LuaError("too many captures");
        }
        boolean position = at(p) == ')';
        starts[captures] = s;
        lengths[captures++] = position ? POSITION : OPEN;
        int end = match(s, position ? p + 1 : p);
        captures -= end == NO_MATCH ? 1 : 0;
        return end;
    }

    private int closeCapture(int s, int p) {
        for (int i = captures - 1; i >= 0; i--) {
            if (lengths[i] == OPEN) {
                lengths[i] = s - starts[i];
                int end = match(s, p);
                lengths[i] = end == NO_MATCH ? OPEN : lengths[i];
                return end;
            }
        }
        throw new LuaError("invalid pattern capture");
    }

    private int backReference(int s, int index) {
        if (index < 0 || index >= captures || lengths[index] == OPEN) {
            throw new LuaError("invalid capture index");
        }
        int length = lengths[index];
        return length >= 0
                        && length <= subject.length() - s
                        && LuaString.equals(subject, starts[index], subject, s, length)
                ? s + length
                : NO_MATCH;
    }

    private int balanced(int s, int p) {
        if (at(p + 1) < 0) {
            throw new LuaError("unbalanced pattern");
        }
        if (s == subject.length() || subject.luaByte(s) != at(p)) {
            return NO_MATCH;
        }
        int open = 1;
        for (int i = s + 1; i < subject.length(); i++) {
            open += subject.luaByte(i) == at(p + 1) ? -1 : subject.luaByte(i) == at(p) ? 1 : 0;
            if (open == 0) {
                return i + 1;
            }
        }
        return NO_MATCH;
    }

    @SuppressWarnings("OrphanedFormatString") // It is Lua's message.
    private int frontier(int s, int p) {
        if (at(p) != '[') {
            throw new LuaError("missing '[' after '%f' in pattern");
        }
        int close = classEnd(p) - 1;
        int before = s == 0 ? 0 : subject.luaByte(s - 1);
        int after = s == subject.length() ? 0 : subject.luaByte(s);
        return !isInSet(before, p, close) && isInSet(after, p, close) ? s : NO_MATCH;
    }

    /** The index after the item that matches one byte. */
    private int classEnd(int p) {
        if (at(p) == '%') {
            if (at(p + 1) < 0) {
                throw new LuaError("malformed pattern (ends with '%')");
            }
            return p + 2;
        }
        if (at(p) != '[') {
            return p + 1;
        }
        int i = at(p + 1) == '^' ? p + 2 : p + 1;
        do {
            if (at(i) < 0) {
                throw new LuaError("malformed pattern (missing ']')");
            }
            i += at(i) == '%' ? 2 : 1;
        } while (at(i) != ']');
        return i + 1;
    }

    private boolean matchesOne(int s, int p, int end) {
        if (s >= subject.length()) {
            return false;
        }
        int c = subject.luaByte(s);
        return switch (at(p)) {
            case '.' -> true;
            case '%' -> isInClass(c, at(p + 1));
            case '[' -> isInSet(c, p, end - 1);
            default -> at(p) == c;
        };
    }

    private boolean isInSet(int c, int open, int close) {
        boolean negated = at(open + 1) == '^';
        boolean found = false;
        for (int i = negated ? open + 2 : open + 1; i < close && !found; i++) {
            if (at(i) == '%') {
                found = isInClass(c, at(++i));
            } else if (at(i + 1) == '-' && i + 2 < close) {
                found = at(i) <= c && c <= at(i + 2);
                i += 2;
            } else {
                found = at(i) == c;
            }
        }
        return found != negated;
    }

    private static boolean isInClass(int c, int name) {
        boolean lower = c >= 'a' && c <= 'z';
        boolean upper = c >= 'A' && c <= 'Z';
        boolean digit = c >= '0' && c <= '9';
        boolean negated = name >= 'A' && name <= 'Z';
        return switch (negated ? name - 'A' + 'a' : name) {
            case 'a' -> (lower || upper) != negated;
            case 'c' -> (c < ' ' || c == 0x7F) != negated;
            case 'd' -> digit != negated;
            case 'l' -> lower != negated;
            case 'p' -> (c > ' ' && c < 0x7F && !lower && !upper && !digit) != negated;
            case 's' -> (c == ' ' || (c >= '\t' && c <= '\r')) != negated;
            case 'u' -> upper != negated;
            case 'w' -> (lower || upper || digit) != negated;
            case 'x' -> HexFormat.isHexDigit(c) != negated;
            case 'z' -> (c == 0) != negated;
            default -> c == name;
        };
    }
}
