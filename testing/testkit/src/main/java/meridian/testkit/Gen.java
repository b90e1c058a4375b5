package meridian.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import meridian.base.Bytes;

/**
 * Generates random values.
 *
 * @param <T> the value type
 */
@FunctionalInterface
public interface Gen<T> {
    /** @param size how large or odd the value may be, from 0 */
    T create(SeededRandomness randomness, int size);

    default <R> Gen<R> map(Function<? super T, ? extends R> function) {
        return (randomness, size) -> function.apply(create(randomness, size));
    }

    default <U, R> Gen<R> with(Gen<U> other, BiFunction<? super T, ? super U, ? extends R> function) {
        return (randomness, size) -> function.apply(create(randomness, size), other.create(randomness, size));
    }

    /** Generates lists of up to {@code size} of this generator's values. */
    default Gen<List<T>> list() {
        return (randomness, size) -> {
            int length = randomness.nextInt(size + 1);
            List<T> created = new ArrayList<>(length);
            for (int i = 0; i < length; i++) {
                created.add(create(randomness, size));
            }
            return created;
        };
    }

    static <T> Gen<T> oneOf(List<Gen<? extends T>> choices) {
        return (randomness, size) -> randomness.pick(choices).create(randomness, size);
    }

    static <T> Gen<T> elements(List<T> choices) {
        return (randomness, _) -> randomness.pick(choices);
    }

    static Gen<Long> longs(long least, long most) {
        return (randomness, _) -> randomness.between(least, most);
    }

    /** Generates any number, and often an edge case with few bits set, or all but few. */
    static Gen<Long> longs() {
        return (randomness, _) -> {
            long some = randomness.nextLong() >>> randomness.nextInt(Long.SIZE);
            return switch (randomness.nextInt(4)) {
                case 0 -> ~some;
                case 1 -> Long.highestOneBit(some);
                case 2 -> Long.highestOneBit(some) - 1;
                default -> some;
            };
        };
    }

    /** Generates up to {@code size} bytes, often with the lowest and highest signed and unsigned values. */
    static Gen<byte[]> byteArrays() {
        byte[] edges = {0, 1, 0x7f, (byte) 0x80, (byte) 0xff, 'a'};
        return (randomness, size) -> {
            byte[] created = new byte[randomness.nextInt(size + 1)];
            for (int i = 0; i < created.length; i++) {
                created[i] =
                        randomness.chance(0.5) ? edges[randomness.nextInt(edges.length)] : (byte) randomness.nextLong();
            }
            return created;
        };
    }

    static Gen<Bytes> bytes() {
        return byteArrays().map(Bytes::wrap);
    }
}
