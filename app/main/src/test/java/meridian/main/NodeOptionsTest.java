package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeOptionsTest {
    /** Prints how many different allocators Netty, gRPC and the cache would use. */
    static final class CountAllocators {
        private CountAllocators() {}

        public static void main(String[] arguments) throws ReflectiveOperationException {
            Method ofGrpc = Class.forName("io.grpc.netty.Utils").getMethod("getByteBufAllocator", boolean.class);
            ofGrpc.setAccessible(true);
            IO.println(Stream.of(ByteBufAllocator.DEFAULT, ofGrpc.invoke(null, false), PooledByteBufAllocator.DEFAULT)
                    .distinct()
                    .count());
        }
    }

    /** An upgrade of Netty or gRPC could rename the properties that choose the allocator. */
    @Test
    void a_node_has_one_pool_of_off_heap_buffers() throws IOException {
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "@src/main/launch/node.options",
                        "-cp",
                        System.getProperty("java.class.path"),
                        CountAllocators.class.getName())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (var output = jvm.inputReader()) {
            assertThat(output.readLine()).isEqualTo("1");
        }
    }
}
