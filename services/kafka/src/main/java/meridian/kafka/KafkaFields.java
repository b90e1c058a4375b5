package meridian.kafka;

import java.lang.reflect.Field;

/** Access to private fields of Kafka, where it has no plug-in. With a version that lacks a field, the broker does not start. */
public final class KafkaFields {
    private static final String UNSUPPORTED = "This version of Kafka is not supported";

    private KafkaFields() {}

    public static Field find(Class<?> type, String name) {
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
