package meridian.bench.report;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** An SVG chart with one bar for each ratio, on a logarithmic scale, in columns. */
public final class RatioChart {
    private static final int COLUMNS = 3;
    private static final int COLUMN_WIDTH = 390;
    private static final int ROW_HEIGHT = 15;
    private static final int TOP = 76;
    private static final int PARITY_X = 270;
    private static final int PIXELS_PER_DOUBLING = 22;
    private static final int FACTOR_MAX = 8;

    /** The main benchmark of each component. The README shows these. */
    private static final Set<String> MAIN = Set.of(
            "cache",
            "cdn",
            "edge",
            "etcd",
            "files-minio",
            "locks",
            "log",
            "messaging",
            "pipelines",
            "postgres",
            "queries",
            "registry",
            "time",
            "zookeeper");

    private final StringBuilder shapes = new StringBuilder();
    private int left;
    private int y = TOP;

    private RatioChart() {}

    /** Returns the charts by their file names: one of the main benchmarks, and one of all others. */
    public static Map<String, String> files(List<Ratio> ratios) {
        return ratios.stream()
                .collect(Collectors.groupingBy(
                        each -> MAIN.contains(each.benchmark()) ? "ratios.svg" : "variants.svg",
                        Collectors.collectingAndThen(Collectors.toList(), RatioChart::svg)));
    }

    private static String svg(List<Ratio> ratios) {
        Map<String, List<Ratio>> groups = ratios.stream()
                .collect(Collectors.groupingBy(
                        each -> each.benchmark() + " / " + each.peer(), TreeMap::new, Collectors.toList()));
        int columnEnd = TOP + (ratios.size() + 2 * groups.size()) * ROW_HEIGHT / COLUMNS;
        RatioChart chart = new RatioChart();
        int height = 0;
        for (Map.Entry<String, List<Ratio>> group : groups.entrySet()) {
            if (chart.y + group.getValue().size() * ROW_HEIGHT / 2 > columnEnd
                    && chart.left < (COLUMNS - 1) * COLUMN_WIDTH) {
                chart.left += COLUMN_WIDTH;
                chart.y = TOP;
            }
            chart.group(group.getKey(), group.getValue());
            height = Math.max(height, chart.y);
        }
        return chart.document(height);
    }

    private String document(int height) {
        return String.format(Locale.ROOT, """
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="sans-serif" font-size="11" fill="#1f2328">
            <style>.title{font-weight:bold;font-size:12px}.value{text-anchor:end}.date{text-anchor:end;fill:#59636e}.tick{text-anchor:middle;fill:#59636e}path{stroke:#1f2328}.grid{stroke:#d1d9e0}</style>
            <rect width="100%%" height="100%%" fill="#fff"/>
            <text x="12" y="22" font-size="16" font-weight="bold">Meridian relative to each peer, on two cores</text>
            <text x="12" y="41" font-size="12">Right of 1 Meridian is better: ratios of times and sizes are inverted. Bars are medians, lines span all rounds. Grey: the rounds lie on both sides of 1. Bars end at a factor of 8.</text>
            %s</svg>
            """, COLUMNS * COLUMN_WIDTH, height, shapes);
    }

    private void group(String title, List<Ratio> ratios) {
        add("<text x='%d' y='%d' class='title'>%s</text>", left + 12, y, title);
        String oldest = ratios.stream().map(Ratio::date).min(String::compareTo).orElseThrow();
        add("<text x='%d' y='%d' class='date'>%s</text>", left + COLUMN_WIDTH - 12, y, oldest);
        List<String> ticks = List.of("¼", "½", "1", "2", "4");
        for (int i = 0; i < ticks.size(); i++) {
            long x = x(Math.pow(2, i - 2));
            add("<path d='M%d %dv%d' class='grid'/>", x, y + 4, ratios.size() * ROW_HEIGHT);
            if (y == TOP) {
                add("<text x='%d' y='%d' class='tick'>%s</text>", x, y - 12, ticks.get(i));
            }
        }
        for (Ratio ratio : ratios) {
            y += ROW_HEIGHT;
            row(ratio.measure(), ratio.advantage());
        }
        y += 2 * ROW_HEIGHT;
    }

    private void row(String measure, Spread spread) {
        String colour = spread.min() > 1 ? "#54aeff" : spread.max() < 1 ? "#fb8f44" : "#afb8c1";
        long end = x(spread.median());
        add("<text x='%d' y='%d'>%s</text>", left + 12, y, measure);
        add(
                "<rect x='%d' y='%d' width='%d' height='10' fill='%s'/>",
                Math.min(x(1), end), y - 9, Math.abs(end - x(1)), colour);
        add("<path d='M%d %dH%d'/>", x(spread.min()), y - 4, x(spread.max()));
        // The reports keep three decimals, so a large inverse is not exact.
        String value = spread.median() > 100 ? "&gt; 100" : String.format(Locale.ROOT, "%.2f", spread.median());
        add("<text x='%d' y='%d' class='value'>%s</text>", left + COLUMN_WIDTH - 12, y, value);
    }

    private long x(double ratio) {
        double doublings = Math.log(Math.clamp(ratio, 1.0 / FACTOR_MAX, FACTOR_MAX)) / Math.log(2);
        return Math.round(left + PARITY_X + PIXELS_PER_DOUBLING * doublings);
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency.
    private void add(String format, Object... values) {
        shapes.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
