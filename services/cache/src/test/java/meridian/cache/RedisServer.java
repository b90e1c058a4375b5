package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import meridian.cache.cli.RespClient;
import meridian.testkit.FreePorts;

/** Debian's Redis server, without persistence. */
record RedisServer(Process process, int port) implements AutoCloseable {
    static RedisServer start(Path folder) throws IOException, InterruptedException {
        int port = FreePorts.take(1);
        Process process = new ProcessBuilder(
                        "redis-server", "--port", Integer.toString(port), "--save", "", "--dir", folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("redis.log").toFile())
                .start();
        RedisServer server = new RedisServer(process, port);
        while (!server.isThere()) {
            assertThat(process.isAlive()).as("redis-server runs").isTrue();
        }
        return server;
    }

    private boolean isThere() throws InterruptedException {
        try (RespClient client = new RespClient(port)) {
            return client.request("ping").equals("+PONG");
        } catch (UncheckedIOException _) {
            process.waitFor(50, TimeUnit.MILLISECONDS);
            return false;
        }
    }

    @Override
    public void close() {
        process.destroy();
    }
}
