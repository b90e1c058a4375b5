package meridian.server;

import static meridian.server.Refusal.Code.BUSY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import meridian.base.Bytes;
import meridian.base.Poll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The other process is hostile. */
@Timeout(60)
class PipeRpcTest {
    private final ByteArrayOutputStream responses = new ByteArrayOutputStream();
    private final PipeRpc rpc = new PipeRpc(responses);

    private void receive(String text) {
        rpc.serve(new ByteArrayInputStream(Bytes.utf8(text).array()));
    }

    @Test
    void an_endless_line_ends_the_connection() {
        rpc.serve(new InputStream() {
            @Override
            public int read() {
                return ' ';
            }
        });

        assertThat(rpc.hasEnded()).isTrue();
    }

    @Test
    void a_message_with_millions_of_values_is_not_parsed() {
        CompletableFuture<Boolean> call = rpc.call(new PipeRpc.Method<>("ask", Boolean.class, Boolean.class), true);

        receive("{\"id\":1,\"result\":true,\"more\":[" + "{},".repeat(2_000_000) + "0]}\n");

        assertThatThrownBy(call::join).hasMessageContaining("has ended");
    }

    @Test
    void the_number_of_running_calls_is_limited() {
        CountDownLatch released = new CountDownLatch(1);
        rpc.perform(new PipeRpc.Method<>("wait", Boolean.class, Boolean.class), _ -> released.await());

        receive("{\"id\":1,\"method\":\"wait\",\"request\":true}\n".repeat(4100));

        assertThat(responses.toString(StandardCharsets.UTF_8).lines())
                .hasSize(4)
                .allMatch(line -> line.contains("too many calls"));
        released.countDown();
    }

    @Test
    void a_refusal_reaches_the_caller_with_its_code() {
        PipeRpc.Method<Boolean, Boolean> ask = new PipeRpc.Method<>("ask", Boolean.class, Boolean.class);
        rpc.perform(
                ask,
                _ -> Tasks.run(() -> Refusal.unless(false, BUSY, "Too many.")).get());
        receive("{\"id\":1,\"method\":\"ask\",\"request\":true}\n");
        assertThat(Poll.until(
                        Duration.ofSeconds(30),
                        () -> responses.toString(StandardCharsets.UTF_8).endsWith("\n")))
                .isTrue();

        assertThat(failureAfter(responses.toString(StandardCharsets.UTF_8)))
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.code()).isEqualTo(BUSY))
                .hasMessage("Too many.");
    }

    @Test
    void an_error_without_a_known_code_is_a_plain_failure() {
        for (String code : List.of("", ",\"code\":\"OTHER\"", ",\"code\":null", ",\"code\":[1]")) {
            assertThat(failureAfter("{\"id\":1,\"error\":\"no\"" + code + "}\n"))
                    .isInstanceOf(IOException.class)
                    .hasMessage("no");
        }
    }

    private static Throwable failureAfter(String response) {
        PipeRpc caller = new PipeRpc(OutputStream.nullOutputStream());
        CompletableFuture<Boolean> call = caller.call(new PipeRpc.Method<>("ask", Boolean.class, Boolean.class), true);
        caller.serve(new ByteArrayInputStream(Bytes.utf8(response).array()));
        return call.exceptionNow();
    }
}
