package meridian.bench.volume;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import meridian.bench.report.Table;

/** The same measures at a tenth of the data and at all of it. */
record GrowthReport(Map<String, Cost> tenth, Map<String, Cost> full) {
    private static final int ROW_HEIGHT = 40;
    private static final int BAR_MAX = 360;

    /** The median and the range of a measure's rounds. */
    record Cost(double median, double min, double max) {
        static Cost of(double... rounds) {
            double[] sorted = Arrays.stream(rounds).sorted().toArray();
            return new Cost(sorted[sorted.length / 2], sorted[0], sorted[sorted.length - 1]);
        }

        String text() {
            return number(median) + (min < max ? " (" + number(min) + " to " + number(max) + ")" : "");
        }
    }

    private static String number(double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%.2f", value) : "-";
    }

    String text() {
        Table table = new Table("", "a tenth", "all data", "ratio");
        full.forEach((name, large) -> {
            Cost small = tenth.getOrDefault(name, Cost.of(0));
            table.add(name, small.text(), large.text(), number(large.median / small.median));
        });
        return table.text();
    }

    /** Each pair of bars has its own scale. */
    String svg() {
        StringBuilder shapes = new StringBuilder();
        int y = ROW_HEIGHT;
        for (Map.Entry<String, Cost> row : full.entrySet()) {
            double small = tenth.getOrDefault(row.getKey(), Cost.of(0)).median;
            double large = row.getValue().median;
            shapes.append("<text x='12' y='" + (y + 18) + "'>" + row.getKey() + "</text>\n")
                    .append(bar(y, small / Math.max(small, large), "#afb8c1", number(small)))
                    .append(bar(
                            y + 15,
                            large / Math.max(small, large),
                            "#54aeff",
                            number(large) + " (× " + number(large / small) + ")"));
            y += ROW_HEIGHT;
        }
        return String.format(Locale.ROOT, """
                <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 760 %d" font-family="sans-serif" font-size="12" fill="#1f2328">
                <rect width="100%%" height="100%%" fill="#fff"/>
                <text x="12" y="22" font-size="16" font-weight="bold">Costs at a tenth of the data (grey) and at all of it (blue)</text>
                %s</svg>
                """, y, shapes);
    }

    private static String bar(int y, double share, String colour, String label) {
        long width = Math.round(BAR_MAX * share);
        return String.format(
                Locale.ROOT,
                "<rect x='270' y='%d' width='%d' height='13' fill='%s'/><text x='%d' y='%d'>%s</text>%n",
                y,
                width,
                colour,
                276 + width,
                y + 11,
                label);
    }
}
