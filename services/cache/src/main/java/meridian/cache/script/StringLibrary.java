package meridian.cache.script;

import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Lua 5.1's library {@code string}. Strings are bytes, and indexes start at 1. */
final class StringLibrary {
    private static final String SPECIALS = "^$*+?.([%-";
    private static final int CASE_BIT = 'a' - 'A';

    private StringLibrary() {}

    static LuaTable library() {
        return new Library()
                .define("len", arguments -> LuaValue.valueOf(text(arguments, 1).length()))
                .define(
                        "sub",
                        arguments -> slice(text(arguments, 1), arguments.checkdouble(2), arguments.optdouble(3, -1)))
                .define("byte", StringLibrary::bytes)
                .define("char", StringLibrary::characters)
                .define("lower", arguments -> changeCase(text(arguments, 1), 'A', 'Z'))
                .define("upper", arguments -> changeCase(text(arguments, 1), 'a', 'z'))
                .define("reverse", arguments -> reverse(text(arguments, 1)))
                .define("rep", arguments -> repeat(text(arguments, 1), arguments.checkint(2)))
                .define("format", StringFormat::format)
                .define("find", arguments -> search(arguments, true))
                .define("match", arguments -> search(arguments, false))
                .define("gmatch", StringLibrary::matches)
                .define("gfind", StringLibrary::matches)
                .define("gsub", StringLibrary::replace)
                .table();
    }

    private static LuaString text(Varargs arguments, int index) {
        return Library.string(arguments.arg(index));
    }

    /** A negative index counts from the end. */
    private static long index(double index, LuaString text) {
        return (long) (index < 0 ? index + text.length() + 1 : index);
    }

    private static LuaString slice(LuaString text, double first, double last) {
        long from = Math.max(1, index(first, text));
        long to = Math.min(text.length(), index(last, text));
        return from > to ? LuaValue.EMPTYSTRING : text.substring((int) from - 1, (int) to);
    }

    private static Varargs bytes(Varargs arguments) {
        double first = arguments.optdouble(2, 1);
        LuaString part = slice(text(arguments, 1), first, arguments.optdouble(3, first));
        Library.requireFewResults(part.length(), "string slice too long");
        LuaValue[] values = new LuaValue[part.length()];
        Arrays.setAll(values, i -> LuaValue.valueOf(part.luaByte(i)));
        return LuaValue.varargsOf(values);
    }

    private static LuaString characters(Varargs arguments) {
        ScriptOutput out = new ScriptOutput();
        for (int i = 1; i <= arguments.narg(); i++) {
            int code = arguments.checkint(i);
            arguments.argcheck(code >= 0 && code <= 0xFF, i, "invalid value");
            out.write(code);
        }
        return out.text();
    }

    private static LuaString changeCase(LuaString text, char first, char last) {
        return create(
                text.length(),
                i -> text.luaByte(i) ^ (text.luaByte(i) >= first && text.luaByte(i) <= last ? CASE_BIT : 0));
    }

    private static LuaString reverse(LuaString text) {
        return create(text.length(), i -> text.luaByte(text.length() - 1 - i));
    }

    private static LuaString repeat(LuaString text, int count) {
        return create((long) text.length() * Math.max(0, count), i -> text.luaByte(i % text.length()));
    }

    private static LuaString create(long length, IntUnaryOperator byteAt) {
        Limits.current().reserve(length);
        byte[] bytes = new byte[(int) length];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) byteAt.applyAsInt(i);
        }
        return LuaString.valueUsing(bytes);
    }

    /** @param find whether the indexes of the match come before the captures */
    private static Varargs search(Varargs arguments, boolean find) {
        LuaString subject = text(arguments, 1);
        LuaString source = text(arguments, 2);
        int first = Math.clamp(index(arguments.optdouble(3, 1), subject), 1, subject.length() + 1) - 1;
        if (find && (arguments.toboolean(4) || source.indexOfAny(LuaValue.valueOf(SPECIALS)) < 0)) {
            return findPlain(subject, source, first);
        }
        LuaPattern pattern = new LuaPattern(subject, source);
        int last = pattern.isAnchored() ? first : subject.length();
        for (int start = first; start <= last; start++) {
            int end = pattern.matchAt(start, pattern.isAnchored());
            if (end != LuaPattern.NO_MATCH) {
                return find
                        ? LuaValue.varargsOf(LuaValue.valueOf(start + 1), LuaValue.valueOf(end), pattern.captures())
                        : pattern.capturesOr(start, end);
            }
        }
        return LuaValue.NIL;
    }

    private static Varargs findPlain(LuaString subject, LuaString wanted, int first) {
        Limits limits = Limits.current();
        for (int start = first; start + wanted.length() <= subject.length(); start++) {
            limits.step();
            if (LuaString.equals(subject, start, wanted, 0, wanted.length())) {
                return LuaValue.varargsOf(LuaValue.valueOf(start + 1), LuaValue.valueOf(start + wanted.length()));
            }
        }
        return LuaValue.NIL;
    }

    private static LuaValue matches(Varargs arguments) {
        LuaString subject = text(arguments, 1);
        LuaPattern pattern = new LuaPattern(subject, text(arguments, 2));
        int[] next = {0};
        return Library.function(_ -> {
            while (next[0] <= subject.length()) {
                int start = next[0];
                int end = pattern.matchAt(start, false);
                next[0] = Math.max(end, start + 1);
                if (end != LuaPattern.NO_MATCH) {
                    return pattern.capturesOr(start, end);
                }
            }
            return LuaValue.NONE;
        });
    }

    private static Varargs replace(Varargs arguments) {
        LuaString subject = text(arguments, 1);
        LuaPattern pattern = new LuaPattern(subject, text(arguments, 2));
        LuaValue replacement = arguments.arg(3);
        arguments.argcheck(
                replacement.isstring() || replacement.istable() || replacement.isfunction(),
                3,
                "string/function/table expected");
        int countMax = arguments.optint(4, Integer.MAX_VALUE);
        ScriptOutput out = new ScriptOutput();
        int count = 0;
        int start = 0;
        boolean more = countMax > 0;
        while (more) {
            int end = pattern.matchAt(start, pattern.isAnchored());
            if (end != LuaPattern.NO_MATCH) {
                count++;
                substitute(replacement, subject.substring(start, end), pattern.capturesOr(start, end), out);
            }
            more = count < countMax && !pattern.isAnchored() && start < subject.length();
            if (end > start) {
                start = end;
            } else if (start < subject.length()) {
                out.write(subject.luaByte(start++));
            }
        }
        out.write(subject.substring(start, subject.length()));
        return LuaValue.varargsOf(out.text(), LuaValue.valueOf(count));
    }

    private static void substitute(LuaValue replacement, LuaString match, Varargs captures, ScriptOutput out) {
        if (replacement.isstring()) {
            expand(Library.string(replacement), match, captures, out);
            return;
        }
        LuaValue value = replacement.istable()
                ? replacement.get(captures.arg1())
                : replacement.invoke(captures).arg1();
        if (value.toboolean() && !value.isstring()) {
            throw new LuaError("invalid replacement value (a " + value.typename() + ")");
        }
        out.write(value.toboolean() ? Library.string(value) : match);
    }

    private static void expand(LuaString template, LuaString match, Varargs captures, ScriptOutput out) {
        for (int i = 0; i < template.length(); i++) {
            boolean escaped = template.luaByte(i) == '%' && i + 1 < template.length();
            int c = template.luaByte(escaped ? ++i : i);
            if (!escaped || c < '0' || c > '9') {
                out.write(c);
            } else if (c - '0' > captures.narg()) {
                throw new LuaError("invalid capture index");
            } else {
                out.write(c == '0' ? match : Library.string(captures.arg(c - '0')));
            }
        }
    }
}
