package meridian.store.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Test;

class RequestSampleTest {
    private final SeededRandomness random = new SeededRandomness(1);

    private static Bytes key(int number) {
        return Bytes.utf8("%05d".formatted(number));
    }

    private static Optional<Bytes> median(IntFunction<KeyRange> request) {
        RequestSample sample = new RequestSample();
        IntStream.range(0, 10_000).forEach(i -> sample.add(() -> List.of(request.apply(i))));
        return sample.median();
    }

    @Test
    void scattered_requests_are_divided_about_in_half() {
        assertThat(median(_ -> KeyRange.single(key(random.nextInt(1000)))).orElseThrow())
                .isBetween(key(300), key(700));
    }

    @Test
    void ascending_keys_are_not_divided() {
        assertThat(median(i -> KeyRange.single(key(i)))).isEmpty();
    }

    @Test
    void one_busy_key_is_not_divided() {
        assertThat(median(_ -> KeyRange.single(key(random.chance(0.9) ? 500 : random.nextInt(1000)))))
                .isEmpty();
    }

    @Test
    void requests_that_would_need_both_sides_are_not_divided() {
        assertThat(median(_ -> new KeyRange(key(random.nextInt(1000)), key(2000))))
                .isEmpty();
    }

    @Test
    void requests_span_only_the_keys_within_them() {
        RequestSample sample = new RequestSample();
        IntStream.range(0, 10_000)
                .forEach(_ -> sample.add(() -> List.of(KeyRange.single(key(10)), KeyRange.single(key(20)))));

        assertThat(IntStream.of(10, 11, 20, 21).filter(i -> sample.mostlySpan(key(i))))
                .containsExactly(11, 20);
    }
}
