package meridian.cache.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class CommandBatchTest {
    private final List<Integer> prefetched = new ArrayList<>();
    private final CommandBatch batch = new CommandBatch(1 << 20, commands -> prefetched.add(commands.size()));

    private static ByteBuf input(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.US_ASCII));
    }

    private int wordsOfNext(ByteBuf in, boolean unauthenticated) throws RequestDecoder.Malformed {
        return Objects.requireNonNull(batch.next(in, () -> unauthenticated)).length;
    }

    @Test
    void a_protocol_error_comes_after_the_commands_before_it() throws RequestDecoder.Malformed {
        ByteBuf in = input("SET a 1\r\nGET a\r\n*x\r\nPING\r\n");
        assertThat(wordsOfNext(in, false)).isEqualTo(3);
        assertThat(wordsOfNext(in, false)).isEqualTo(2);
        assertThatThrownBy(() -> wordsOfNext(in, false)).hasMessage("invalid multibulk length");
        assertThat(prefetched).containsExactly(2);
    }

    @Test
    void a_large_command_may_follow_the_login_in_one_pipeline() throws RequestDecoder.Malformed {
        ByteBuf in = input("AUTH secret\r\n*20\r\n" + "$1\r\na\r\n".repeat(20));
        assertThat(wordsOfNext(in, true)).isEqualTo(2);
        assertThat(batch.heldBytes()).isZero();
        assertThat(wordsOfNext(in, false)).isEqualTo(20);
    }

    @Test
    void waiting_commands_are_few_and_count_as_memory() throws RequestDecoder.Malformed {
        assertThat(wordsOfNext(input(("SET a " + "v".repeat(10_000) + "\r\n").repeat(10)), false))
                .isEqualTo(3);
        assertThat(batch.heldBytes()).isBetween(10_000L, 11_000L);
    }
}
