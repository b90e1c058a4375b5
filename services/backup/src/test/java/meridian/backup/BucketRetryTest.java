package meridian.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import meridian.base.Machine;
import meridian.s3.RemoteStorage;
import meridian.s3.StorageLocation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A destination whose server responds with the given statuses, and then with 200. */
class BucketRetryTest {
    private static final int DISCONNECT = 0;

    private final Queue<Integer> statuses = new ConcurrentLinkedQueue<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final RemoteStorage storage;

    BucketRetryTest(@TempDir Path folder) throws IOException {
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                int status = Objects.requireNonNullElse(statuses.poll(), 200);
                if (status != DISCONNECT) {
                    exchange.sendResponseHeaders(status, -1);
                }
            }
        });
        server.start();
        Path key = Files.writeString(folder.resolve("key"), "AWS_ACCESS_KEY_ID=a\nAWS_SECRET_ACCESS_KEY=b\n");
        storage = new StorageLocation(
                        "http://127.0.0.1:" + server.getAddress().getPort() + "/backups",
                        "eu",
                        Optional.of(key),
                        Optional.empty())
                .open(Machine.disk());
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void temporary_errors_are_retried() {
        statuses.addAll(List.of(503, DISCONNECT, 500, 200));
        storage.put("pack", new byte[1]);

        assertThat(statuses).isEmpty();
    }

    @Test
    void a_refusal_is_not_retried() {
        statuses.add(403);

        assertThatThrownBy(() -> storage.put("pack", new byte[1])).hasMessageContaining("403");
    }
}
