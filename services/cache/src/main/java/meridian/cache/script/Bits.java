package meridian.cache.script;

import java.util.Locale;
import java.util.function.IntBinaryOperator;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.VarArgFunction;

/** The library {@code bit}: operations on 32 bits. */
final class Bits {
    private static final int HEX_DIGITS = 8;

    private Bits() {}

    static LuaTable library() {
        LuaTable library = new LuaTable();
        library.set("tobit", fold((one, _) -> one));
        library.set("bnot", fold((one, _) -> ~one));
        library.set("band", fold((one, other) -> one & other));
        library.set("bor", fold((one, other) -> one | other));
        library.set("bxor", fold((one, other) -> one ^ other));
        library.set("lshift", pair((value, by) -> value << by));
        library.set("rshift", pair((value, by) -> value >>> by));
        library.set("arshift", pair((value, by) -> value >> by));
        library.set("rol", pair(Integer::rotateLeft));
        library.set("ror", pair(Integer::rotateRight));
        library.set("bswap", fold((one, _) -> Integer.reverseBytes(one)));
        library.set("tohex", new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                int digits = arguments.optint(2, HEX_DIGITS);
                String hex = String.format("%08x", bits(arguments.checkvalue(1)));
                String shown = hex.substring(HEX_DIGITS - (int) Math.min(HEX_DIGITS, Math.abs((long) digits)));
                return valueOf(digits < 0 ? shown.toUpperCase(Locale.ROOT) : shown);
            }
        });
        return library;
    }

    /** Numbers beyond 32 bits wrap around. */
    private static int bits(LuaValue number) {
        return (int) (long) number.checkdouble();
    }

    private static LuaValue fold(IntBinaryOperator operator) {
        return new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                int result = bits(arguments.checkvalue(1));
                if (arguments.narg() == 1) {
                    result = operator.applyAsInt(result, result);
                }
                for (int i = 2; i <= arguments.narg(); i++) {
                    result = operator.applyAsInt(result, bits(arguments.arg(i)));
                }
                return valueOf(result);
            }
        };
    }

    private static LuaValue pair(IntBinaryOperator operator) {
        return new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                return valueOf(operator.applyAsInt(
                        bits(arguments.checkvalue(1)), bits(arguments.checkvalue(2)) & (Integer.SIZE - 1)));
            }
        };
    }
}
