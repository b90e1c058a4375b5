package meridian.model;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.analysis.ModelCard;
import meridian.analysis.ModelCard.ModelType;
import meridian.analysis.QueryWorkerApi;
import meridian.analysis.TrainingOptions;
import meridian.base.Bytes;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** A grid search with cross-validation. The best candidate is then trained on as many samples as it takes. */
public final class ModelSearch {
    private static final int SEARCH_SAMPLES_MAX = 10_000;

    private static final int CLASSES_MAX = 50;
    private static final int FOLDS_MAX = 20;

    private final ModelType type;
    private final List<ModelCard.Input> inputs;
    private final TrainingOptions options;
    private final List<Sample> samples;
    private final List<String> classes;
    private final Random random;

    public record Trained(ModelCard card, Bytes file) {}

    private record Fold(TribuoModel<?> model, Measures heldOut) {}

    private record Validated(Algorithm.Candidate candidate, ModelCard.Trial trial, List<Fold> folds) {}

    public ModelSearch(ModelType type, List<ModelCard.Input> inputs, List<Sample> data, TrainingOptions options) {
        this.type = type;
        this.inputs = inputs;
        this.options = options;
        this.random = new Random(options.seed());
        this.samples = new ArrayList<>(data);
        Collections.shuffle(samples, random);
        this.classes = type == ModelType.REGRESSION || options.target().isEmpty()
                ? List.of()
                : samples.stream()
                        .map(Sample::target)
                        .distinct()
                        .sorted(Comparator.<String>comparingLong(
                                        name -> name.matches("-?\\d{1,18}") ? Long.parseLong(name) : Long.MAX_VALUE)
                                .thenComparing(Comparator.naturalOrder()))
                        .toList();

        if (options.folds() < 2 || options.folds() > FOLDS_MAX || samples.size() < 2 * options.folds()) {
            throw new Refusal(
                    INVALID,
                    "Cross-validation needs 2 to " + FOLDS_MAX + " folds, and two rows for each; the query returned "
                            + samples.size() + ".");
        }
        if (classes.size() == 1 || classes.size() > (type == ModelType.ANOMALY ? 2 : CLASSES_MAX)) {
            throw new Refusal(
                    INVALID,
                    "The number of classes is " + classes.size() + "; it must be 2"
                            + (type == ModelType.ANOMALY ? "." : " to " + CLASSES_MAX + "."));
        }
    }

    public Trained run(Consumer<QueryWorkerApi.Stage> progress) {
        List<Algorithm.Candidate> grid = Algorithm.grid(type, options);
        if (type == ModelType.ANOMALY && classes.isEmpty()) {
            if (options.parameters().values().stream().anyMatch(values -> values.size() > 1)) {
                throw new Refusal(
                        INVALID,
                        "A search over the parameters of an anomaly detector needs a --target that marks known anomalies.");
            }
            grid = List.of(grid.getFirst());
        }
        // Sorted by class, so that the folds are stratified.
        List<Sample> searched = samples.stream()
                .limit(SEARCH_SAMPLES_MAX)
                .sorted(Comparator.comparingInt(sample -> classes.indexOf(sample.target())))
                .toList();
        List<ModelCard.Trial> trials = new ArrayList<>();
        Validated best = null;
        for (Algorithm.Candidate candidate : grid) {
            List<Fold> folds = new ArrayList<>();
            for (int fold = 0; fold < options.folds(); fold++) {
                progress.accept(new QueryWorkerApi.Stage(
                        "validating " + candidate,
                        90 * (trials.size() * options.folds() + fold) / (grid.size() * options.folds())));
                TribuoModel<?> model = train(candidate, split(searched, fold, false));
                folds.add(new Fold(model, Measures.of(model, split(searched, fold, true))));
            }
            trials.add(trial(candidate, folds));
            if (best == null || quality(trials.getLast().metrics()) > quality(best.trial.metrics())) {
                best = new Validated(candidate, trials.getLast(), folds);
            }
        }
        trials.sort(Comparator.comparingDouble(trial -> -quality(trial.metrics())));
        progress.accept(new QueryWorkerApi.Stage("training " + Objects.requireNonNull(best).candidate, 90));
        List<Sample> used = samples.stream()
                .limit(best.candidate.algorithm().samplesMax(inputs.size()))
                .toList();
        return new Trained(card(trials, best.folds, used.size()), ModelFile.write(train(best.candidate, used)));
    }

    private List<Sample> split(List<Sample> all, int fold, boolean heldOut) {
        return IntStream.range(0, all.size())
                .filter(i -> (i % options.folds() == fold) == heldOut)
                .mapToObj(all::get)
                .toList();
    }

    private TribuoModel<?> train(Algorithm.Candidate candidate, List<Sample> data) {
        try {
            return TribuoModel.train(
                    candidate.learner(type, inputs.size(), options.seed()),
                    new TribuoModel.Schema(
                            Encoder.fit(inputs, data, candidate.algorithm().splitsValues()), classes),
                    data);
        } catch (IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException e) {
            throw new Refusal(
                    REFUSED,
                    "Failed to train " + candidate + ", perhaps with too few distinct rows: " + e.getMessage(),
                    e);
        }
    }

    private ModelCard.Trial trial(Algorithm.Candidate candidate, List<Fold> folds) {
        List<SequencedMap<String, Double>> all =
                folds.stream().map(fold -> fold.heldOut.metrics(type)).toList();
        Map<String, Double> means = new LinkedHashMap<>();
        all.getFirst()
                .keySet()
                .forEach(name -> means.put(
                        name,
                        Measures.mean(all.stream()
                                .mapToDouble(each -> each.getOrDefault(name, Double.NaN))
                                .toArray())));
        return new ModelCard.Trial(
                candidate.toString(),
                means,
                Measures.deviation(
                        all.stream().mapToDouble(ModelSearch::quality).toArray()));
    }

    private static double quality(Map<String, Double> metrics) {
        return metrics.values().iterator().next();
    }

    private ModelCard card(List<ModelCard.Trial> trials, List<Fold> folds, int rows) {
        List<ModelCard.Input> ranked = IntStream.range(0, inputs.size())
                .mapToObj(i -> new ModelCard.Input(
                        inputs.get(i).name(),
                        inputs.get(i).numeric(),
                        Measures.mean(folds.stream()
                                .mapToDouble(fold -> importance(fold, i))
                                .toArray())))
                .toList();
        List<List<Long>> confusion = type != ModelType.CLASSIFICATION
                ? List.of()
                : classes.stream()
                        .map(actual -> classes.stream()
                                .map(predicted -> folds.stream()
                                        .mapToLong(fold -> fold.heldOut.count(actual, predicted))
                                        .sum())
                                .toList())
                        .toList();
        return new ModelCard(
                type, options.target(), rows, options.folds(), options.seed(), ranked, classes, trials, confusion);
    }

    /** Returns the permutation importance of a column. */
    private double importance(Fold fold, int column) {
        List<Sample> donors = new ArrayList<>(fold.heldOut.samples());
        Collections.shuffle(donors, random);
        List<Sample> permuted = new ArrayList<>();
        for (Sample sample : fold.heldOut.samples()) {
            List<@Nullable String> values = new ArrayList<>(sample.values());
            values.set(column, donors.removeLast().values().get(column));
            permuted.add(new Sample(values, sample.target()));
        }
        Measures after = Measures.of(fold.model, permuted);
        return options.target().isEmpty()
                ? fold.heldOut.disagreement(after)
                : quality(fold.heldOut.metrics(type)) - quality(after.metrics(type));
    }
}
