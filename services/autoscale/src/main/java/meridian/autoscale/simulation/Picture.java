package meridian.autoscale.simulation;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.autoscale.policy.Reading;
import meridian.autoscale.simulation.Simulation.Point;

/** Draws a simulation as SVG: the load and the ready capacity, and below them the desired and the ready size. */
public final class Picture {
    private static final int LEFT = 64;
    private static final int WIDTH = 800;
    private static final int HEIGHT = 160;
    private static final int TICKS = 4;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("EEE HH:mm:ss", Locale.ENGLISH).withZone(ZoneOffset.UTC);

    private final List<Point> points;
    private final StringBuilder svg = new StringBuilder();

    private record Series(String name, String color, ToDoubleFunction<Point> value) {}

    private Picture(List<Point> points) {
        this.points = points;
    }

    /** @param title without markup */
    public static String of(String title, Simulation simulation, Simulation.Outcome outcome) {
        Picture picture = new Picture(outcome.points());
        picture.panel(
                70,
                "Requests per second",
                List.of(
                        new Series("ready capacity", "#1a7f37", point -> point.ready() * simulation.capacity()),
                        new Series("load", "#0969da", Point::load)));
        picture.panel(
                285,
                "Instances",
                List.of(
                        new Series("desired", "#bc4c00", Point::desired),
                        new Series("ready", "#1a7f37", Point::ready)));
        for (int tick = 0; tick <= TICKS; tick++) {
            long begin = simulation.trace().points().firstKey();
            long millis = begin + (simulation.trace().points().lastKey() - begin) * tick / TICKS;
            picture.text(
                    LEFT + WIDTH * tick / TICKS, 465, "middle", "#59636e", TIME.format(Instant.ofEpochMilli(millis)));
        }
        picture.text(LEFT + WIDTH, 58, "end", "#cf222e", "shaded: over the latency target");
        return """
                <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 920 480" font-family="sans-serif" font-size="12">
                <rect width="920" height="480" fill="white"/>
                <text x="%s" y="28" font-size="15">%s</text>
                %s</svg>
                """.formatted(LEFT, title, picture.svg);
    }

    private void panel(int top, String title, List<Series> all) {
        double highest = all.stream()
                .flatMapToDouble(series -> points.stream().mapToDouble(series.value))
                .reduce(TICKS, Math::max);
        double magnitude = Math.pow(10, Math.floor(Math.log10(highest / TICKS)));
        double step = Math.ceil(highest / TICKS / magnitude) * magnitude;
        IntStream.range(0, points.size())
                .filter(i -> points.get(i).late())
                .forEach(i -> svg.append("<rect x='%s' y='%s' width='%s' height='%s' fill='#ffcecb'/>\n"
                        .formatted(x(i), top, x(i + 1) - x(i), HEIGHT)));
        for (int tick = 0; tick <= TICKS; tick++) {
            int y = top + HEIGHT - HEIGHT * tick / TICKS;
            svg.append("<path d='M%s %sh%s' stroke='#d1d9e0'/>\n".formatted(LEFT, y, WIDTH));
            text(LEFT - 8, y + 4, "end", "#59636e", Reading.format(step * tick));
        }
        text(LEFT, top - 12, "start", "black", title);
        for (Series series : all) {
            text(LEFT + 170 + 110 * all.indexOf(series), top - 12, "start", series.color, series.name);
            String line = IntStream.range(0, points.size())
                    .mapToObj(i -> x(i) + ","
                            + Reading.format(
                                    top + HEIGHT * (1 - series.value.applyAsDouble(points.get(i)) / step / TICKS)))
                    .collect(Collectors.joining(" "));
            svg.append("<polyline points='%s' fill='none' stroke='%s' stroke-width='1.5'/>\n"
                    .formatted(line, series.color));
        }
    }

    private int x(int index) {
        return LEFT + WIDTH * index / points.size();
    }

    private void text(int x, int y, String anchor, String color, String text) {
        svg.append("<text x='%s' y='%s' text-anchor='%s' fill='%s'>%s</text>\n".formatted(x, y, anchor, color, text));
    }
}
