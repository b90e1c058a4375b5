package meridian.model;

import static meridian.server.Refusal.Code.INVALID;

import java.math.BigDecimal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.analysis.ModelCard.ModelType;
import meridian.analysis.TrainingOptions;
import meridian.server.Refusal;
import meridian.server.config.Kind;
import org.tribuo.Output;
import org.tribuo.OutputFactory;
import org.tribuo.Trainer;
import org.tribuo.anomaly.AnomalyFactory;
import org.tribuo.anomaly.Event;
import org.tribuo.anomaly.libsvm.LibSVMAnomalyTrainer;
import org.tribuo.anomaly.libsvm.SVMAnomalyType;
import org.tribuo.classification.Label;
import org.tribuo.classification.LabelFactory;
import org.tribuo.classification.dtree.CARTClassificationTrainer;
import org.tribuo.classification.dtree.impurity.GiniIndex;
import org.tribuo.classification.ensemble.FullyWeightedVotingCombiner;
import org.tribuo.classification.sgd.linear.LinearSGDTrainer;
import org.tribuo.classification.sgd.objectives.LogMulticlass;
import org.tribuo.clustering.ClusteringFactory;
import org.tribuo.clustering.kmeans.KMeansTrainer;
import org.tribuo.common.libsvm.KernelType;
import org.tribuo.common.libsvm.SVMParameters;
import org.tribuo.common.tree.RandomForestTrainer;
import org.tribuo.math.distance.L2Distance;
import org.tribuo.math.optimisers.AdaGrad;
import org.tribuo.regression.RegressionFactory;
import org.tribuo.regression.Regressor;
import org.tribuo.regression.ensemble.AveragingCombiner;
import org.tribuo.regression.rtree.CARTRegressionTrainer;
import org.tribuo.regression.rtree.impurity.MeanSquaredError;
import org.tribuo.regression.slm.ElasticNetCDTrainer;

/** Tribuo's trainers, and the values of their parameters that a search tries by default. */
enum Algorithm {
    LOGISTIC(Map.of("rate", List.of(0.1, 1.0)), ModelType.CLASSIFICATION),
    LINEAR(Map.of("penalty", List.of(0.001, 0.1)), ModelType.REGRESSION),
    TREE(Map.of("depth", List.of(3.0, 6.0)), ModelType.CLASSIFICATION, ModelType.REGRESSION),
    FOREST(Map.of("depth", List.of(10.0), "trees", List.of(30.0)), ModelType.CLASSIFICATION, ModelType.REGRESSION),
    KMEANS(Map.of("clusters", List.of(2.0, 3.0, 4.0, 5.0, 6.0, 8.0)), ModelType.CLUSTERING),
    SVM(Map.of("gamma", List.of(0.2, 0.05, 1.0), "nu", List.of(0.05)), ModelType.ANOMALY);

    private static final int CANDIDATES_MAX = 200;
    private static final int EPOCHS = 20;
    private static final int ITERATIONS = 100;
    private static final float SPLIT_ROWS_MIN = 5;
    private static final double L1_RATIO = 0.01;

    @SuppressWarnings("ImmutableEnumChecker") // Map.of
    private final Map<String, List<Double>> defaults;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of
    private final Set<ModelType> types;

    Algorithm(Map<String, List<Double>> defaults, ModelType... types) {
        this.defaults = defaults;
        this.types = Set.of(types);
    }

    record Learner<T extends Output<T>>(Trainer<T> trainer, OutputFactory<T> outputs, Function<String, T> target) {}

    boolean splitsValues() {
        return this == TREE || this == FOREST;
    }

    /** An SVM takes quadratic time, and Tribuo's trees keep several objects for each value. */
    int samplesMax(int inputs) {
        return switch (this) {
            case SVM -> 10_000;
            case TREE, FOREST -> Math.clamp(500_000 / inputs, 10_000, 50_000);
            case LOGISTIC, LINEAR, KMEANS -> Integer.MAX_VALUE;
        };
    }

    /** All combinations of the algorithms and their parameters. */
    static List<Candidate> grid(ModelType type, TrainingOptions options) {
        List<Algorithm> fitting =
                Stream.of(values()).filter(each -> each.types.contains(type)).toList();
        requireKnown(
                "algorithm",
                options.algorithms(),
                fitting.stream().map(Kind::written).toList());
        List<Algorithm> chosen = fitting.stream()
                .filter(each ->
                        options.algorithms().isEmpty() || options.algorithms().contains(Kind.written(each)))
                .toList();
        requireKnown(
                "parameter",
                options.parameters().keySet(),
                chosen.stream()
                        .flatMap(each -> each.defaults.keySet().stream())
                        .distinct()
                        .sorted()
                        .toList());
        List<Candidate> all = chosen.stream()
                .flatMap(each -> each.candidates(options.parameters()))
                .limit(CANDIDATES_MAX + 1)
                .toList();
        if (all.isEmpty() || all.size() > CANDIDATES_MAX) {
            throw new Refusal(INVALID, "A search needs 1 to " + CANDIDATES_MAX + " combinations of parameters.");
        }
        return all;
    }

    private static void requireKnown(String what, Collection<String> given, List<String> known) {
        for (String name : given) {
            if (!known.contains(name)) {
                throw new Refusal(
                        INVALID,
                        "The " + what + " \"" + name + "\" does not apply; choose from " + String.join(", ", known)
                                + ".");
            }
        }
    }

    private Stream<Candidate> candidates(Map<String, List<Double>> given) {
        Stream<Candidate> all = Stream.of(new Candidate(this, Map.of()));
        for (var parameter : new TreeMap<>(defaults).entrySet()) {
            all = all.flatMap(candidate -> given.getOrDefault(parameter.getKey(), parameter.getValue()).stream()
                    .map(value -> candidate.with(parameter.getKey(), value)));
        }
        return all;
    }

    /** An algorithm with a value for each parameter. */
    record Candidate(Algorithm algorithm, Map<String, Double> parameters) {
        private Candidate with(String name, double value) {
            boolean counts = name.matches("depth|trees|clusters");
            if (!Double.isFinite(value)
                    || value <= 0
                    || (counts && value != Math.rint(value))
                    || (name.equals("nu") && value >= 1)) {
                throw new Refusal(INVALID, value + " is not a valid value of the parameter \"" + name + "\".");
            }
            Map<String, Double> more = new TreeMap<>(parameters);
            more.put(name, value);
            return new Candidate(algorithm, more);
        }

        private double get(String name) {
            return Objects.requireNonNull(parameters.get(name));
        }

        Learner<?> learner(ModelType type, int inputs, long seed) {
            boolean classifies = type == ModelType.CLASSIFICATION;
            return switch (algorithm) {
                case LOGISTIC ->
                    classifier(
                            new LinearSGDTrainer(new LogMulticlass(), new AdaGrad(get("rate"), 0.1), EPOCHS, -1, seed));
                case LINEAR -> regressor(new ElasticNetCDTrainer(get("penalty"), L1_RATIO, seed));
                case TREE -> classifies ? classifier(classificationTree(1, seed)) : regressor(regressionTree(1, seed));
                case FOREST ->
                    classifies
                            ? classifier(new RandomForestTrainer<>(
                                    classificationTree(0.6f, seed),
                                    new FullyWeightedVotingCombiner(),
                                    (int) get("trees"),
                                    seed))
                            : regressor(new RandomForestTrainer<>(
                                    regressionTree(0.8f, seed), new AveragingCombiner(), (int) get("trees"), seed));
                case KMEANS ->
                    new Learner<>(
                            new KMeansTrainer(
                                    (int) get("clusters"),
                                    ITERATIONS,
                                    new L2Distance(),
                                    KMeansTrainer.Initialisation.PLUSPLUS,
                                    1,
                                    seed),
                            new ClusteringFactory(),
                            _ -> ClusteringFactory.UNASSIGNED_CLUSTER_ID);
                case SVM -> {
                    SVMParameters<Event> svm =
                            new SVMParameters<>(new SVMAnomalyType(SVMAnomalyType.SVMMode.ONE_CLASS), KernelType.RBF);
                    svm.setGamma(get("gamma") / inputs);
                    svm.setNu(get("nu"));
                    svm.setCacheSize(64);
                    yield new Learner<>(
                            new LibSVMAnomalyTrainer(svm, seed),
                            new AnomalyFactory(),
                            _ -> AnomalyFactory.EXPECTED_EVENT);
                }
            };
        }

        private CARTClassificationTrainer classificationTree(float featureShare, long seed) {
            return new CARTClassificationTrainer(
                    (int) get("depth"), SPLIT_ROWS_MIN, 0, featureShare, new GiniIndex(), seed);
        }

        private CARTRegressionTrainer regressionTree(float featureShare, long seed) {
            return new CARTRegressionTrainer(
                    (int) get("depth"), SPLIT_ROWS_MIN, 0, featureShare, new MeanSquaredError(), seed);
        }

        private static Learner<Label> classifier(Trainer<Label> trainer) {
            return new Learner<>(trainer, new LabelFactory(), Label::new);
        }

        private static Learner<Regressor> regressor(Trainer<Regressor> trainer) {
            return new Learner<>(
                    trainer, new RegressionFactory(), text -> new Regressor("target", Double.parseDouble(text)));
        }

        @Override
        public String toString() {
            return Kind.written(algorithm)
                    + parameters.entrySet().stream()
                            .map(each -> " " + each.getKey() + "="
                                    + BigDecimal.valueOf(each.getValue())
                                            .stripTrailingZeros()
                                            .toPlainString())
                            .collect(Collectors.joining());
        }
    }
}
