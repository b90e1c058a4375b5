package meridian.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LastErrorsTest {
    @Test
    void errors_are_kept_with_their_exceptions_and_name_no_partition_under_access_control() {
        LastErrors errors = new LastErrors();
        List.of(
                        "ERROR: Error while loading",
                        "java.io.IOException: /data/kafka/orders-0/x.log",
                        "\tat Loader.load",
                        "WARN: Stopping",
                        "java.lang.Exception: of the warning")
                .forEach(errors::add);

        assertThat(errors.describe(true))
                .isEqualTo("Error while loading; java.io.IOException: /data/kafka/orders-0/x.log");
        assertThat(errors.describe(false)).contains("IOException").doesNotContain("orders");
    }
}
