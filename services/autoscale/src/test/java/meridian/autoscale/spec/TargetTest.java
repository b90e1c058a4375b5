package meridian.autoscale.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TargetTest {
    private static final String VALID = """
            name: shop
            min: 1
            max: 5
            process:
              command: [app]
            signals:
              cpu: {target: 70}
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            name: shop | name: ../x             | line 1: name: '../x' is not a name
            min: 1     | min: 6                 | line 3: max: must be at least 1, and at least min
            min: 1     | min: 0                 | line 2: min: 0 needs a signal that works without an instance
            min: 1     | mni: 1                 | line 2: mni: no such key
            min: 1     | webhook: {endpoint: a} | line 1: name: needs exactly one of
            min: 1     | schedules: {start: 0 0 31 2 *, end: 0 1 * * *, min: 1} | line 2: schedules.start:
            [app]      | []                     | line 5: process.command: is missing
            [app]      | sleep 9                | line 5: process.command: must be a list of words
            [app]      | [&a app, *a]           | line 5: YAML aliases are not supported
            [app]      | ["${env:PATH}"]        | line 5: process.command: there is no variable PATH
            cpu:       | busy:                  | line 7: signals.busy: needs the pipeline driver
            70         | 0                      | line 7: signals.cpu.target:
            """)
    void an_error_has_its_line_number(String valid, String invalid, String error) {
        assertThatThrownBy(() -> Target.parse(VALID.replace(valid, invalid))).hasMessageStartingWith(error);
    }

    @Test
    void the_schema_has_all_drivers() {
        assertThat(Target.schema().path("properties").fieldNames())
                .toIterable()
                .contains("process", "kubernetes", "pipeline", "webhook");
    }
}
