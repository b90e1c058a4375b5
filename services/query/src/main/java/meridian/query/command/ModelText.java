package meridian.query.command;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.analysis.ModelCard;
import meridian.base.Formats;
import meridian.command.Screen;
import meridian.command.Text;
import meridian.pipeline.ModelName;
import meridian.query.QueryApi;
import meridian.server.config.Kind;

/** Models as tables and bar charts. */
final class ModelText {
    static final String HEADER = "MODEL TYPE ROWS ALGORITHM METRICS";

    private static final int BAR_WIDTH = 20;

    private ModelText() {}

    static List<?> row(QueryApi.Model model) {
        Optional<ModelCard.Trial> best = model.card().trials().stream().findFirst();
        return List.of(
                new ModelName(model.name(), model.version()),
                Kind.written(model.card().type()),
                best.isPresent() ? model.card().rows() : "",
                best.map(ModelCard.Trial::algorithm).orElse(""),
                best.map(ModelText::metrics).orElse(""));
    }

    static void print(QueryApi.Model model, Screen screen) {
        ModelCard card = model.card();
        screen.table(List.of(
                List.of(
                        "Model",
                        new ModelName(model.name(), model.version()) + ", " + Kind.written(card.type())
                                + (card.target().isEmpty() ? "" : " of " + card.target())),
                List.of(
                        "Created",
                        Instant.ofEpochSecond(model.millis() / 1000)
                                + (model.owner().isEmpty() ? "" : " by " + model.owner())),
                List.of("Source", Text.oneLine(model.source())),
                List.of(
                        "Usage",
                        "score('" + model.name() + "', "
                                + card.inputs().stream()
                                        .map(ModelCard.Input::name)
                                        .collect(Collectors.joining(", ")) + ")"
                                + (card.confusion().size() == 2
                                        ? " is the probability of "
                                                + card.classes().getLast()
                                        : ""))));
        if (card.trials().isEmpty()) {
            return;
        }
        screen.print("\nTrained on " + Formats.count(card.rows(), "row")
                + " with the first of these, after cross-validation in " + card.folds() + " folds:");
        screen.table(
                "ALGORITHM METRICS", card.trials().stream().map(trial -> List.of(trial.algorithm(), metrics(trial))));
        if (!card.confusion().isEmpty()) {
            screen.print("");
            screen.table(Stream.concat(
                            Stream.of(cells("ACTUAL \\ PREDICTED", card.classes())),
                            IntStream.range(0, card.classes().size())
                                    .mapToObj(i -> cells(
                                            card.classes().get(i),
                                            card.confusion().get(i))))
                    .toList());
        }
        double most =
                card.inputs().stream().mapToDouble(ModelCard.Input::importance).reduce(Double.MIN_NORMAL, Math::max);
        screen.print("");
        screen.table(
                "FEATURE IMPORTANCE",
                card.inputs().stream()
                        .sorted(Comparator.comparingDouble(input -> -input.importance()))
                        .map(input ->
                                List.of(input.name(), bar(input.importance() / most) + number(input.importance()))));
    }

    private static List<String> cells(String first, List<?> rest) {
        return Stream.concat(Stream.of(first), rest.stream().map(String::valueOf))
                .toList();
    }

    private static String metrics(ModelCard.Trial trial) {
        List<String> all = trial.metrics().entrySet().stream()
                .map(each -> each.getKey() + " " + number(each.getValue()))
                .collect(Collectors.toCollection(ArrayList::new));
        all.set(0, all.getFirst() + " ± " + number(trial.deviation()));
        return bar(trial.metrics().values().iterator().next()) + String.join(", ", all);
    }

    private static String bar(double share) {
        int length = Math.clamp(Math.round(share * BAR_WIDTH), 0, BAR_WIDTH);
        return "█".repeat(length) + "·".repeat(BAR_WIDTH - length) + " ";
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.3f", value);
    }
}
