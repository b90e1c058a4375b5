package meridian.server.sandbox;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;

/** Calls functions of the C library whose arguments are integers or addresses. All share one method handle, since each takes long to create. */
@SuppressWarnings("restricted")
final class Libc {
    static final int LANDLOCK_CREATE_RULESET = 444;
    static final int LANDLOCK_ADD_RULE = 445;
    static final int LANDLOCK_RESTRICT_SELF = 446;

    private static final int ARGUMENTS_MAX = 5;
    private static final ValueLayout WORD = ValueLayout.JAVA_LONG;
    private static final MethodHandle CALL =
            Linker.nativeLinker().downcallHandle(FunctionDescriptor.of(WORD, WORD, WORD, WORD, WORD, WORD));

    private Libc() {}

    /** Returns the function's result as an {@code int}, which is negative after an error. */
    static int call(String function, long... arguments) {
        long[] all = Arrays.copyOf(arguments, ARGUMENTS_MAX);
        MemorySegment address = Linker.nativeLinker().defaultLookup().findOrThrow(function);
        try {
            return (int) (long) CALL.invokeExact(address, all[0], all[1], all[2], all[3], all[4]);
        } catch (Throwable e) {
            throw new IllegalStateException(function, e);
        }
    }

    /** Returns the address of a copy that is never freed. */
    static long addressOf(long... words) {
        return Arena.global().allocateFrom(ValueLayout.JAVA_LONG, words).address();
    }

    static long wordAt(long address) {
        return MemorySegment.ofAddress(address).reinterpret(Long.BYTES).get(ValueLayout.JAVA_LONG, 0);
    }

    /** Returns the address of a copy that ends with a zero byte, and is never freed. */
    static long addressOf(byte[] text) {
        return Arena.global()
                .allocateFrom(ValueLayout.JAVA_BYTE, Arrays.copyOf(text, text.length + 1))
                .address();
    }
}
