package meridian.testkit.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@Isolated
class FuzzTargetTest {
    private static final Logger LOG = LoggerFactory.getLogger(FuzzTargetTest.class);

    private static void check(String line, Consumer<byte[]> code) throws Exception {
        FuzzTarget target = new FuzzTarget() {
            @Override
            protected void accept(byte[] input) {
                code.accept(input);
            }
        };
        target.open();
        try {
            target.check(Inputs.parse(line));
        } finally {
            target.close();
        }
    }

    @Test
    void a_bug_that_is_only_logged_is_a_finding() {
        assertThatThrownBy(() -> check("a", _ -> LOG.debug("Closing {}", 1, new ArithmeticException())))
                .hasCauseInstanceOf(ArithmeticException.class);
    }

    @Test
    void a_lost_connection_is_no_finding() throws Exception {
        check("a", _ -> LOG.debug("Closing", new IOException()));
    }

    @Test
    void quadratic_memory_is_a_finding() {
        assertThatThrownBy(() -> check(
                        "<<a*9000>>",
                        input -> assertThat(new byte[input.length * input.length])
                                .isNotNull()))
                .hasMessageContaining("An input of 9000 bytes allocated");
    }

    @Test
    void memory_for_loading_classes_is_no_finding() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        check("a", _ -> {
            if (runs.incrementAndGet() <= 6) {
                Proxy.newProxyInstance(new ClassLoader() {}, new Class<?>[0], (_, _, _) -> null);
                assertThat(new byte[64 << 20]).isNotNull();
            }
        });
    }

    @Test
    void a_printed_finding_is_read_back_unchanged() {
        byte[] input = "#a\\n\r\n\0\u00ff$1 ".getBytes(ISO_8859_1);
        assertThat(Inputs.line(input)).doesNotStartWith("#").doesNotEndWith(" ").hasLineCount(1);
        assertThat(Inputs.parse(Inputs.line(input))).isEqualTo(input);
    }

    @Test
    void repetitions_are_numbered() {
        assertThat(Inputs.expand(Inputs.parse("[<<k#,*3>>]")))
                .asString(ISO_8859_1)
                .isEqualTo("[k0,k1,k2,]");
    }
}
