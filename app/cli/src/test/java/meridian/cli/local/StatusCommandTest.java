package meridian.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import meridian.server.Json;
import org.junit.jupiter.api.Test;

class StatusCommandTest {
    @Test
    void warns_a_month_before_a_certificate_expires() {
        assertThat(StatusCommand.warnings(status(30))).isEmpty();
        assertThat(StatusCommand.warnings(status(29)))
                .singleElement()
                .asString()
                .startsWith("n1.crt is valid for 29 more days");
    }

    private static ObjectNode status(int daysLeft) {
        ObjectNode status = Json.object();
        status.putObject("certificate").put("file", "n1.crt").put("daysLeft", daysLeft);
        return status;
    }
}
