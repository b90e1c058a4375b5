package meridian.model;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.SequencedMap;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import meridian.analysis.ModelCard;
import org.tribuo.classification.evaluation.LabelEvaluationUtil;
import org.tribuo.math.la.DenseVector;

/** The metrics of a model on held-out samples. */
record Measures(TribuoModel.Schema schema, List<Sample> samples, List<Scorer.Result> results) {
    /** The silhouette takes quadratic time. */
    private static final int SILHOUETTE_SAMPLES = 500;

    static Measures of(TribuoModel<?> model, List<Sample> samples) {
        return new Measures(
                model.schema,
                samples,
                samples.stream().map(sample -> model.apply(sample.values())).toList());
    }

    /** The first one is to be maximized. A metric that is undefined for these samples is NaN. */
    SequencedMap<String, Double> metrics(ModelCard.ModelType type) {
        SequencedMap<String, Double> metrics = new LinkedHashMap<>();
        switch (type) {
            case CLASSIFICATION -> {
                metrics.put(
                        "f1",
                        mean(schema.classes().stream().mapToDouble(this::f1).toArray()));
                metrics.put(
                        "accuracy",
                        share(i -> samples.get(i).target().equals(results.get(i).label())));
                auc().ifPresent(auc -> metrics.put("auc", auc));
            }
            case REGRESSION -> {
                double[] actual = each(i -> Double.parseDouble(samples.get(i).target()));
                double squaredError =
                        mean(each(i -> Math.pow(actual[i] - results.get(i).score(), 2)));
                metrics.put("r2", 1 - squaredError / Math.pow(deviation(actual), 2));
                metrics.put("rmse", Math.sqrt(squaredError));
                metrics.put(
                        "mae",
                        mean(each(i -> Math.abs(actual[i] - results.get(i).score()))));
            }
            case CLUSTERING -> metrics.put("silhouette", silhouette());
            case ANOMALY -> {
                auc().ifPresent(auc -> metrics.put("auc", auc));
                metrics.put("flagged", share(i -> results.get(i).score() > 0));
            }
            case ONNX -> throw new IllegalArgumentException("not trained here");
        }
        return metrics;
    }

    long count(String actual, String predicted) {
        return IntStream.range(0, samples.size())
                .filter(i -> samples.get(i).target().equals(actual)
                        && results.get(i).label().equals(predicted))
                .count();
    }

    double disagreement(Measures other) {
        return share(i -> !results.get(i).label().equals(other.results.get(i).label()));
    }

    private double f1(String label) {
        return 2.0
                * (double) count(label, label)
                / samples.size()
                / (share(i -> samples.get(i).target().equals(label))
                        + share(i -> results.get(i).label().equals(label)));
    }

    private OptionalDouble auc() {
        if (schema.classes().size() != 2) {
            return OptionalDouble.empty();
        }
        boolean[] positive = new boolean[samples.size()];
        for (int i = 0; i < positive.length; i++) {
            positive[i] = samples.get(i).target().equals(schema.classes().getLast());
        }
        boolean hasBoth = samples.stream().map(Sample::target).distinct().count() == 2;
        return OptionalDouble.of(
                hasBoth
                        ? LabelEvaluationUtil.binaryAUCROC(
                                positive, each(i -> results.get(i).score()))
                        : Double.NaN);
    }

    private double silhouette() {
        List<DenseVector> points = samples.stream()
                .limit(SILHOUETTE_SAMPLES)
                .map(sample -> DenseVector.createDenseVector(schema.encoder().encode(sample.values())))
                .toList();
        return mean(IntStream.range(0, points.size())
                .mapToDouble(i -> {
                    Map<String, Double> distances = IntStream.range(0, points.size())
                            .filter(j -> j != i)
                            .boxed()
                            .collect(Collectors.groupingBy(
                                    j -> results.get(j).label(),
                                    HashMap::new,
                                    Collectors.averagingDouble(
                                            j -> points.get(i).euclideanDistance(points.get(j)))));
                    Double own = distances.remove(results.get(i).label());
                    if (own == null || distances.isEmpty()) {
                        return 0;
                    }
                    double nearest = Collections.min(distances.values());
                    return (nearest - own) / Math.max(nearest, own);
                })
                .toArray());
    }

    private double share(IntPredicate test) {
        return mean(each(i -> test.test(i) ? 1 : 0));
    }

    private double[] each(IntToDoubleFunction value) {
        return IntStream.range(0, samples.size()).mapToDouble(value).toArray();
    }

    /** Of the finite values; 0 if there is none. */
    static double mean(double[] values) {
        return DoubleStream.of(values).filter(Double::isFinite).average().orElse(0);
    }

    static double deviation(double[] values) {
        double mean = mean(values);
        return Math.sqrt(mean(
                DoubleStream.of(values).map(value -> Math.pow(value - mean, 2)).toArray()));
    }
}
