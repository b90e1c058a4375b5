package meridian.analysis;

import java.util.List;

/**
 * Statistics of one column.
 *
 * @param histogram bins of equal width, labelled with their lower bounds; or the most frequent values, unless it is {@code ordered}
 * @param outliers values more than 1.5 interquartile ranges beyond the quartiles
 */
public record ColumnProfile(
        String name,
        String type,
        long rows,
        long nulls,
        long distinct,
        String min,
        String max,
        boolean ordered,
        List<Bin> histogram,
        long outliers) {
    public record Bin(String label, long count) {}
}
