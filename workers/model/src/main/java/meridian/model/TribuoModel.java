package meridian.model;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import meridian.analysis.ModelCard;
import org.jspecify.annotations.Nullable;
import org.tribuo.Model;
import org.tribuo.MutableDataset;
import org.tribuo.Output;
import org.tribuo.Prediction;
import org.tribuo.anomaly.Event;
import org.tribuo.classification.Label;
import org.tribuo.clustering.ClusterID;
import org.tribuo.impl.ArrayExample;
import org.tribuo.provenance.SimpleDataSourceProvenance;
import org.tribuo.regression.Regressor;

/** A model that Tribuo has trained, with the encoding of its inputs. */
final class TribuoModel<T extends Output<T>> implements Scorer {
    final Schema schema;
    final Model<T> model;
    private final String[] features;
    private final T unknown;

    /** @param classes in order; of two, the second is the positive one */
    record Schema(Encoder encoder, List<String> classes) {}

    TribuoModel(Schema schema, Model<T> model) {
        this.schema = schema;
        this.model = model;
        this.features = features(schema.encoder);
        this.unknown = model.getOutputIDInfo().getDomain().iterator().next();
    }

    static <T extends Output<T>> TribuoModel<T> train(
            Algorithm.Learner<T> learner, Schema schema, List<Sample> samples) {
        MutableDataset<T> data =
                new MutableDataset<>(new SimpleDataSourceProvenance("query", learner.outputs()), learner.outputs());
        String[] features = features(schema.encoder);
        samples.forEach(sample -> data.add(new ArrayExample<>(
                learner.target().apply(sample.target()), features, schema.encoder.encode(sample.values()))));
        return new TribuoModel<>(schema, learner.trainer().train(data));
    }

    private static String[] features(Encoder encoder) {
        return IntStream.range(0, encoder.width())
                .mapToObj(i -> String.format(Locale.ROOT, "%05d", i))
                .toArray(String[]::new);
    }

    @Override
    public List<ModelCard.Input> inputs() {
        return schema.encoder.columns().stream()
                .map(column -> new ModelCard.Input(column.name(), column.numeric(), 0))
                .toList();
    }

    @Override
    public Result apply(List<@Nullable String> values) {
        Prediction<T> prediction = model.predict(new ArrayExample<>(unknown, features, schema.encoder.encode(values)));
        return switch ((Output<?>) prediction.getOutput()) {
            case Label label -> {
                Output<?> scored = schema.classes.size() == 2
                        ? prediction.getOutputScores().get(schema.classes.getLast())
                        : label;
                yield new Result(scored instanceof Label probable ? probable.getScore() : 0, label.getLabel());
            }
            case Regressor value -> new Result(value.getValues()[0], Double.toString(value.getValues()[0]));
            case ClusterID cluster -> new Result(cluster.getID(), Integer.toString(cluster.getID()));
            case Event event -> new Result(-event.getScore(), event.getScore() < 0 ? "anomaly" : "normal");
            default -> throw new IllegalStateException("unknown type of model");
        };
    }
}
