package meridian.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ai.onnx.proto.OnnxMl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import meridian.analysis.ModelCard;
import meridian.analysis.ModelCard.ModelType;
import meridian.analysis.Task;
import meridian.analysis.TrainingOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ModelsTest {
    private static final Path FIXTURES = Path.of("src/test/resources");
    private static final String SIZES = "sepal_length, sepal_width, petal_length, petal_width";
    private static final String IRIS = "from 's3://lake/iris.csv' select ";

    @AutoClose
    private final FakeNode node = new FakeNode();

    ModelsTest() throws IOException {
        node.put("s3://lake/iris.csv", Files.readAllBytes(FIXTURES.resolve("iris.csv")));
    }

    private ModelCard train(@Nullable ModelType type, String target, String sql) throws IOException {
        return node.model(new Task.Train(sql, new TrainingOptions(type, target, List.of(), Map.of(), 5, 1)));
    }

    private static double best(ModelCard card, String metric) {
        return Objects.requireNonNull(card.trials().getFirst().metrics().get(metric));
    }

    /** Weiss and Kapouleas (1989) report 0.95 for CART and 0.98 for a linear discriminant. */
    @Test
    void irises_are_classified_as_well_as_in_the_literature() throws IOException {
        ModelCard card = train(null, "species", IRIS + SIZES + ", species");
        assertThat(best(card, "accuracy")).isBetween(0.95, 0.985);
        assertThat(card.confusion().getFirst()).as("setosa is separable").containsExactly(50L, 0L, 0L);
        assertThat(Collections.max(card.inputs(), Comparator.comparingDouble(ModelCard.Input::importance))
                        .name())
                .startsWith("petal");
        assertThat(node.rows("select predict('m', 5, 3.5, 1.4, 0.2), predict('m', null, 3, 6, 2.2)"))
                .containsExactly("setosa virginica");
        assertThat(node.error("select score('m', 1)")).contains("takes 4 values, not 1: " + SIZES);
        assertThat(node.error("select score('m', 1, 2, 3, 'x')"))
                .contains("\"petal_width\" must be a number")
                .doesNotContain("\tat ");
    }

    @Test
    void cross_validation_finds_nothing_in_noise() throws IOException {
        assertThat(best(
                        train(null, "y", "select hash(range) % 1000 x, hash(range + 999) % 2 y from range(400)"),
                        "auc"))
                .isBetween(0.35, 0.65);
    }

    @Test
    void the_score_of_two_classes_is_the_probability_of_the_second() throws IOException {
        train(null, "fraud", "select ['a', 'b', 'c'][range % 3 + 1] country, country = 'b' fraud from range(90)");
        assertThat(node.rows("select score('m', 'b') > 0.8, score('m', 'a') < 0.2, score('m', 'new') between 0 and 1"))
                .containsExactly("true true true");
    }

    @Test
    void classes_of_integers_sort_as_numbers() throws IOException {
        assertThat(train(null, "y", "select range, if(range < 10, 2, 10) y from range(20)")
                        .classes())
                .containsExactly("2", "10");
    }

    @Test
    void a_regression_recovers_a_linear_function() throws IOException {
        ModelCard card = train(
                null,
                "y",
                "select range x, range % 2 = 0 even, 1 as one, 500 + 2 * x + if(even, 30, 0) y from range(100)");
        assertThat(best(card, "r2")).isGreaterThan(0.999);
        assertThat(node.rows("select round(score('m', 150, true, 1))")).containsExactly("830.0");
    }

    @Test
    void the_search_finds_the_number_of_clusters() throws IOException {
        ModelCard card = train(
                ModelType.CLUSTERING,
                "",
                "select range % 2 * 50 + hash(range) % 7 x, range % 4 // 2 * 50 + hash(-range) % 7 y from range(200)");
        assertThat(card.trials().getFirst().algorithm()).isEqualTo("kmeans clusters=4");
        assertThat(node.rows("select score('m', 1, 1) = score('m', 5, 5), score('m', 1, 1) = score('m', 1, 55)"))
                .containsExactly("true false");
    }

    @Test
    void anomalies_have_positive_scores() throws IOException {
        assertThat(best(train(ModelType.ANOMALY, "", IRIS + SIZES), "flagged")).isBetween(0.02, 0.15);
        assertThat(node.rows(
                        "select predict('m', 5.8, 3, 4, 1.2), predict('m', 9, 1, 1, 4), score('m', 9, 1, 1, 4) > 0"))
                .containsExactly("normal anomaly true");
    }

    @Test
    void a_search_tries_all_combinations_and_is_reproducible() throws IOException {
        TrainingOptions options = new TrainingOptions(
                null,
                "species",
                List.of("forest"),
                Map.of("depth", List.of(1.0, 4.0), "trees", List.of(1.0, 3.0)),
                3,
                7);
        ModelCard card = node.model(new Task.Train(IRIS + SIZES + ", species", options));
        assertThat(card.trials()).hasSize(4);
        assertThat(node.model(new Task.Train(IRIS + SIZES + ", species order by random()", options)))
                .isEqualTo(card);
    }

    @Test
    void an_onnx_file_gives_the_scores_of_scikit_learn() throws IOException {
        importOnnx(_ -> {});
        assertThat(node.rows(IRIS
                        + "count(*) where predict('m', %s) = sklearn_label and abs(score('m', %<s) - sklearn_score) < 1e-5"
                                .formatted(SIZES)))
                .containsExactly("150");
    }

    @Test
    void an_onnx_file_cannot_read_local_files() {
        OnnxMl.TensorProto.Builder external =
                OnnxMl.TensorProto.newBuilder().setDataLocation(OnnxMl.TensorProto.DataLocation.EXTERNAL);
        external.addExternalDataBuilder().setKey("location").setValue("pom.xml");
        assertThatThrownBy(() -> importOnnx(graph -> graph.addNodeBuilder()
                        .addAttributeBuilder()
                        .getGBuilder()
                        .addInitializer(external)))
                .hasMessageContaining("external data are not allowed");
        assertThatThrownBy(() -> importOnnx(graph ->
                        graph.addNodeBuilder().setDomain("com.microsoft").setOpType("EPContext")))
                .hasMessageContaining("com.microsoft are not allowed");
    }

    private void importOnnx(Consumer<OnnxMl.GraphProto.Builder> change) throws IOException {
        OnnxMl.ModelProto.Builder model =
                OnnxMl.ModelProto.parseFrom(Files.readAllBytes(FIXTURES.resolve("iris.onnx"))).toBuilder();
        change.accept(model.getGraphBuilder());
        node.put("s3://lake/m.onnx", model.build().toByteArray());
        node.model(new Task.Import("s3://lake/m.onnx"));
    }
}
