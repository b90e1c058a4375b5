package meridian.cache.data;

/** Memory sizes of objects, for a JVM with compact headers. */
final class Sizes {
    static final int REFERENCE = 4;
    static final int OBJECT = 16;
    private static final int ARRAY_HEADER = 12;
    private static final int ALIGNMENT = 8;

    private Sizes() {}

    static int of(byte[] array) {
        return (ARRAY_HEADER + array.length + ALIGNMENT - 1) & -ALIGNMENT;
    }
}
