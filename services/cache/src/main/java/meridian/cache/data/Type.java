package meridian.cache.data;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The type of a value. */
public enum Type {
    STRING(0),
    LIST(1),
    SET(2),
    ZSET(3),
    HASH(4),
    STREAM(5);

    private final int number;

    Type(int number) {
        this.number = number;
    }

    /** Its code in serialized data. */
    int number() {
        return number;
    }

    static Optional<Type> of(int number) {
        return Arrays.stream(values()).filter(type -> type.number == number).findFirst();
    }

    /** Its name for clients. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
