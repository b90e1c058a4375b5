package meridian.cache.region;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.cache.data.ByteHash;
import meridian.cache.data.ByteSet;
import meridian.cache.data.Collection;
import meridian.cache.data.SortedSet;
import meridian.cache.engine.Cache;
import org.jspecify.annotations.Nullable;

/**
 * How a value is split into registers. A field's register name begins with its layout, so that different types never
 * collide.
 */
enum RegisterLayout {
    /** Strings, lists and streams are one register. */
    WHOLE(0),
    HASH(1),
    SET(2),
    SORTED_SET(3);

    final int number;

    RegisterLayout(int number) {
        this.number = number;
    }

    /** A field or a member, as clients see it. */
    record Field(Bytes value, long end) {}

    static RegisterLayout of(long number) {
        return values()[(int) number];
    }

    static RegisterLayout of(@Nullable Collection value) {
        return switch (value) {
            case ByteHash _ -> HASH;
            case ByteSet _ -> SET;
            case SortedSet _ -> SORTED_SET;
            case null, default -> WHOLE;
        };
    }

    Bytes name(byte[] field) {
        return Bytes.wrap(new ByteWriter(field.length + 1).u8(number).raw(field).toArray());
    }

    boolean has(Bytes name) {
        return name.at(0) == number;
    }

    private static byte[] field(Bytes name) {
        return Arrays.copyOfRange(name.array(), 1, name.length());
    }

    static Set<Bytes> names(@Nullable Collection value) {
        Set<Bytes> names = new HashSet<>();
        switch (value) {
            case ByteHash hash -> hash.forEach((field, _) -> names.add(HASH.name(field)));
            case ByteSet set -> set.forEach(member -> names.add(SET.name(member)));
            case SortedSet set -> set.forEach((member, _) -> names.add(SORTED_SET.name(member)));
            case null, default -> {}
        }
        return names;
    }

    /** The value's field of that name. */
    static Optional<Field> find(@Nullable Collection value, Bytes name) {
        byte[] field = field(name);
        return switch (value) {
            case ByteHash hash ->
                Optional.ofNullable(hash.get(field)).map(text -> new Field(Bytes.wrap(text), hash.end(field)));
            case ByteSet set when set.contains(field) -> Optional.of(new Field(Bytes.EMPTY, ByteHash.NEVER));
            case SortedSet set -> Optional.ofNullable(set.score(field)).map(RegisterLayout::scored);
            case null, default -> Optional.empty();
        };
    }

    private static Field scored(double score) {
        return new Field(Bytes.utf8(Double.toString(score)), ByteHash.NEVER);
    }

    /** The visible field for a register, whose tag is the field's expiry. */
    Optional<Field> shown(Register register, long now) {
        return Optional.ofNullable(register.shown())
                .filter(_ -> register.tag() == ByteHash.NEVER || register.tag() > now)
                .map(text -> this == SORTED_SET
                        ? scored(Double.parseDouble(text.toUtf8()))
                        : new Field(text, register.tag()));
    }

    void put(Cache cache, Key key, Bytes name, Field field) {
        switch (this) {
            case HASH -> key.apply(cache, "hset", field(name), field.value.array());
            case SET -> key.apply(cache, "sadd", (Object) field(name));
            case SORTED_SET -> key.apply(cache, "zadd", field.value.array(), field(name));
            case WHOLE -> throw new IllegalStateException("it has no fields");
        }
        if (field.end != ByteHash.NEVER) {
            key.apply(cache, "hpexpireat", field.end, "fields", 1, field(name));
        }
    }

    void remove(Cache cache, Key key, Bytes name) {
        key.apply(cache, this == HASH ? "hdel" : this == SET ? "srem" : "zrem", (Object) field(name));
    }
}
