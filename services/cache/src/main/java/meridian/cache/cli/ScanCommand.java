package meridian.cache.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import meridian.command.Output;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Iterates over all keys with SCAN, so that other clients are served meanwhile. */
abstract class ScanCommand extends CacheCommand {
    private static final String STEP = "1000";

    @Parameters(
            arity = "0..1",
            paramLabel = "PATTERN",
            description = "A key pattern, with * as wildcard (default: all).")
    private String pattern = "*";

    @Mixin
    final Output output = new Output(screen);

    /** @param use gets keys as they are in replies */
    final void walk(RespClient cache, Consumer<List<String>> use) {
        String cursor = "0";
        do {
            List<?> step = (List<?>) CacheOptions.request(cache, "scan", cursor, "match", pattern, "count", STEP);
            cursor = CacheOptions.text(step.getFirst());
            use.accept(((List<?>) step.getLast())
                    .stream().map(key -> key.toString().substring(1)).toList());
        } while (!cursor.equals("0"));
    }

    @Command(
            description = "Lists keys. One that is added or deleted meanwhile may or may not be listed.",
            footer = {"", "Examples:", "  meridian cache scan 'cart:*'"})
    static final class Scan extends ScanCommand {
        @Override
        void run(RespClient cache) {
            List<String> all = new ArrayList<>();
            // For people they are printed as they arrive.
            Consumer<String> found = output.isTable() ? screen::print : all::add;
            walk(cache, keys -> keys.forEach(key -> found.accept(CacheOptions.text("$" + key))));
            output.print(() -> Map.of("keys", all), () -> {});
        }
    }

    /** Shows the top keys by some metric. */
    abstract static class Most extends ScanCommand {
        @Option(names = "--count", paramLabel = "N", description = "Number of keys (default: 10).")
        private int count = 10;

        private final String title;
        private final List<String> question;

        private record Found(String key, long metric) {}

        /** @param question the command that is sent with each key appended */
        Most(String title, List<String> question) {
            this.title = title;
            this.question = question;
        }

        @Override
        final void run(RespClient cache) {
            PriorityQueue<Found> most = new PriorityQueue<>(Comparator.comparingLong(Found::metric));
            walk(cache, keys -> {
                keys.forEach(key -> {
                    List<String> args = new ArrayList<>(question);
                    args.add(key);
                    cache.send(args.toArray(String[]::new));
                });
                for (String key : keys) {
                    Object metric = cache.read();
                    // It may have been deleted meanwhile.
                    if (metric.toString().startsWith(":")) {
                        most.add(new Found(key, Long.parseLong(CacheOptions.text(metric))));
                        if (most.size() > count) {
                            most.remove();
                        }
                    }
                }
            });
            show(most.stream()
                    .sorted(Comparator.comparingLong(Found::metric).reversed())
                    .toList());
        }

        private void show(List<Found> found) {
            output.print(
                    () -> Map.of(
                            "keys",
                            found.stream()
                                    .map(each -> Json.object()
                                            .put("key", CacheOptions.text("$" + each.key()))
                                            .put(title, each.metric()))
                                    .toList()),
                    () -> screen.table(
                            "KEY " + title.toUpperCase(Locale.ROOT).replace(' ', '-'),
                            found.stream().map(each -> List.of(CacheOptions.text("$" + each.key()), each.metric()))));
        }
    }

    @Command(
            description = "Shows the keys that use the most memory.",
            footer = {"", "Examples:", "  meridian cache top --count 20"})
    static final class Top extends Most {
        Top() {
            super("bytes", List.of("memory", "usage"));
        }
    }

    @Command(
            description = "Shows the most frequently used keys. Frequencies are estimates, and saturate at 15.",
            footer = {"", "Examples:", "  meridian cache hot 'session:*'"})
    static final class Hot extends Most {
        Hot() {
            super("uses", List.of("object", "freq"));
        }
    }
}
