package meridian.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MethodMetricsTest {
    @ParameterizedTest
    @CsvSource({"OK, OK", "CANCELLED, Canceled", "UNAVAILABLE, Unavailable", "DEADLINE_EXCEEDED, DeadlineExceeded"})
    void codes_are_named_as_in_go(String code, String there) {
        assertThat(MethodMetrics.codeInGo(code)).isEqualTo(there);
    }
}
