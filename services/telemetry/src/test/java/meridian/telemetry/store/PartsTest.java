package meridian.telemetry.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import meridian.telemetry.api.TelemetryTable;
import meridian.telemetry.api.TelemetryWorkerApi;
import meridian.telemetry.api.TimeRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartsTest {
    private static final long WEEK = Duration.ofDays(7).toMillis();

    private final NavigableSet<String> bucket = new TreeSet<>();

    /** Each has one row, and they are written two seconds apart. */
    private static Part part(String stream, long position, long bytes) {
        return new Part(
                "shop",
                TelemetryTable.LOGS,
                "n1/" + stream,
                position,
                position,
                0,
                new TimeRange(0, 1),
                2000 * position,
                1,
                bytes);
    }

    private static List<Part> active(Collection<String> keys) {
        return Part.active(
                keys.stream().map(key -> Part.parse(key).orElseThrow()).toList());
    }

    private static long rows(List<Part> parts) {
        return parts.stream().mapToLong(Part::rows).sum();
    }

    /** Returns the number of rows that were written. */
    private long merge(long nowMillis, BooleanSupplier deletes) {
        long written = 0;
        for (List<Part> inputs : PartPlans.merges(active(bucket), nowMillis, WEEK, 1L << 30)) {
            bucket.add(Part.merged(
                            inputs,
                            new TelemetryWorkerApi.Written(TelemetryTable.LOGS, new TimeRange(0, 1), rows(inputs)),
                            Part.bytesOf(inputs))
                    .key());
            inputs.stream().filter(_ -> deletes.getAsBoolean()).map(Part::key).forEach(bucket::remove);
            written += rows(inputs);
        }
        return written;
    }

    @Test
    void a_slow_listing_has_each_row_once_despite_repeated_writes_and_unfinished_merges() {
        Random random = new Random(3);
        List<String> listing = new ArrayList<>();
        int listings = 0;
        for (long next = 0, writtenAtStart = 0; next < 700; ) {
            switch (random.nextInt(12)) {
                case 0 -> bucket.add(part("a", next++, 100).key());
                case 1 ->
                    bucket.add(part("a", Math.max(0, next - 1), 100 + random.nextInt(2))
                            .key());
                case 2 -> merge(2000 * next, () -> random.nextInt(20) > 0);
                default -> {
                    String key = bucket.higher(listing.isEmpty() ? "" : listing.getLast());
                    if (key != null) {
                        listing.add(key);
                    } else if (!listing.isEmpty()) {
                        List<Part> seen = active(listing);
                        assertThat(rows(seen))
                                .isEqualTo(seen.getLast().last() + 1)
                                .isGreaterThanOrEqualTo(writtenAtStart);
                        listing.clear();
                        writtenAtStart = next;
                        listings++;
                    }
                }
            }
        }
        assertThat(listings).isGreaterThan(20);
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 100_000})
    void merges_leave_few_parts_and_rewrite_a_row_few_times(long bytes) {
        long count = 12_000;
        long written = 0;
        for (long i = 0; i < count; i++) {
            bucket.add(part("a", i, bytes).key());
            written += i % 7 == 0 ? merge(2000 * i, () -> true) : 0;
        }

        assertThat(rows(active(bucket))).isEqualTo(count);
        assertThat(bucket).hasSizeLessThan((int) (30 + count * bytes / (8 << 20)));
        assertThat(written).isLessThan(6 * count);
    }

    @Test
    void parts_of_different_streams_neither_cover_each_other_nor_merge() {
        bucket.addAll(List.of(part("a", 0, 1).key(), part("b", 0, 1).key()));

        assertThat(merge(WEEK, () -> true)).isZero();
        assertThat(active(bucket)).hasSize(2);
    }

    @Test
    void only_the_largest_applications_shrink_for_the_total() {
        assertThat(PartPlans.fairShare(List.of(10L, 70L, 500L), 100)).isEqualTo(45);
        assertThat(PartPlans.fairShare(List.of(10L, 70L), 100)).isEqualTo(100);
    }
}
