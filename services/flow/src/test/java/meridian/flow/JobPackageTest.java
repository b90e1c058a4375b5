package meridian.flow;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import meridian.pipeline.Pipeline;
import meridian.pipeline.PipelineFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobPackageTest {
    private static Pipeline withSinks(String sinks) {
        return PipelineFile.parse(
                        "{name: p, sources: {s: {topic: s, columns: {id: int}}}, sinks: {a: {from: s, topic: a}, %s}}"
                                .formatted(sinks))
                .pipeline();
    }

    @ParameterizedTest
    @ValueSource(strings = {"b: {from: s, topic: b}", "b: {from: s, jdbc: {connection: shop, table: b}, key: id}"})
    void a_new_jar_can_add_a_sink_but_not_take_one_from_the_running_jar(String sink) {
        JobPackage.requireCompatible(withSinks(""), withSinks(sink));

        assertThatThrownBy(() -> JobPackage.requireCompatible(withSinks(sink), withSinks("")))
                .hasMessageContaining("flow stop p");
    }
}
