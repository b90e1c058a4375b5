package meridian.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("It sets up the log of the whole process.")
class LibraryLogTest {
    private static final NodeConfig.Log CONFIG = new NodeConfig.Log(LogLevel.INFO, 1 << 20, 1);

    @TempDir
    Path folder;

    private List<String> lines(Runnable logging) throws IOException {
        Path file = folder.resolve("node.log");
        try (Logs _ = Logs.open(file, CONFIG, false)) {
            logging.run();
        }
        return Files.readAllLines(file);
    }

    @Test
    void library_warnings_are_one_line_and_rate_limited() throws IOException {
        Logger grpc = Logger.getLogger("io.grpc.netty.NettyServerHandler");
        List<String> lines = lines(() -> {
            for (int i = 0; i < 500; i++) {
                grpc.log(Level.WARNING, "Stream Error\n" + i, new IOException("bad frame"));
            }
            LoggerFactory.getLogger("org.example.Other").warn("{} goes on", "another", new IOException("why"));
        });
        assertThat(lines)
                .hasSize(21)
                .first()
                .asString()
                .endsWith("io.grpc.netty.NettyServerHandler: Stream Error 0: java.io.IOException: bad frame");
        assertThat(lines.get(19)).endsWith("(and no more of that for a minute)");
        assertThat(lines.getLast()).endsWith("org.example.Other: another goes on: java.io.IOException: why");
    }

    @Test
    void our_own_warnings_keep_their_traces() throws IOException {
        List<String> lines =
                lines(() -> LoggerFactory.getLogger(LibraryLogTest.class).warn("it failed", new IOException("here")));
        assertThat(lines).hasSizeGreaterThan(2).contains("java.io.IOException: here");
    }
}
