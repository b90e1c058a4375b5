package meridian.server;

import static meridian.server.Refusal.Code.REFUSED;

import java.lang.reflect.Field;

/**
 * Checks the version of a library whose internals we patch, and accesses its private fields. Only the packages named {@code patch} use
 * it. {@code docs/patches.md} lists the patches.
 */
public final class PatchedLibrary {
    private static final String UNSUPPORTED = "A patched library has changed: see docs/patches.md";

    private PatchedLibrary() {}

    /** Refuses to start with any other version: a patch can compile and link with it, and still have no effect. */
    public static void requireVersion(String library, String patched, String found) {
        Refusal.unless(
                patched.equals(found),
                REFUSED,
                "Meridian patches " + library + " " + patched + ", but the class path has version " + found
                        + ". Restore the library, or review the patches as docs/patches.md describes.");
    }

    public static Field field(Class<?> type, String name) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new LinkageError(UNSUPPORTED, e);
        }
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The fields' types are known.
    public static <T> T read(Field field, Object owner) {
        try {
            return (T) field.get(owner);
        } catch (IllegalAccessException e) {
            throw new LinkageError(UNSUPPORTED, e);
        }
    }

    public static void write(Field field, Object owner, Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new LinkageError(UNSUPPORTED, e);
        }
    }
}
