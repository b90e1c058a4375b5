package meridian.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import meridian.base.Machine;
import meridian.files.meta.ObjectMetadata;
import meridian.files.meta.ObjectStore;
import meridian.files.s3.HashedPayload;
import meridian.s3.ObjectName;
import meridian.testkit.NoLeaks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/** Chunks are read into pooled buffers, which the garbage collector does not free. */
@Isolated
@ExtendWith(NoLeaks.class)
class DownloadLeakTest extends WithFiles {
    private static final int SIZE = 24 << 20;
    private static final String PUBLIC = """
            {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::box/*"}}""";

    @Test
    void no_buffer_leaks_however_a_download_ends() throws IOException {
        files.objects().buckets().change("box", bucket -> bucket.with("policy", PUBLIC));
        files.objects()
                .put(
                        new ObjectName("box", "k"),
                        HashedPayload.of(FilesFixture.bytes(SIZE, 1)),
                        ObjectMetadata.NONE,
                        ObjectStore.Precondition.NONE);

        assertThat(download("", Integer.MAX_VALUE)).isGreaterThan(SIZE);
        assertThat(download("Range: bytes=70000-700000\r\n", Integer.MAX_VALUE)).isBetween(630_000, 640_000);
        assertThat(download("", 1000)).as("the client disconnects").isEqualTo(1000);
        damage(files.nodes.getFirst());
        assertThat(download("", Integer.MAX_VALUE))
                .as("another replica is used")
                .isGreaterThan(SIZE);
        files.nodes.forEach(DownloadLeakTest::damage);
        assertThat(download("", Integer.MAX_VALUE)).as("no replica is intact").isBetween(SIZE / 4, SIZE - 1);
        files.nodes.getFirst().upkeep();
    }

    private static void damage(FilesFixture.Machinery node) {
        for (Path file : node.files()) {
            Machine.disk().overwrite(file, SIZE / 2, new byte[100]);
        }
    }

    /** Returns the number of bytes received. */
    private int download(String headers, int bytesMax) throws IOException {
        try (Socket socket = new Socket(files.endpoint.getHost(), files.endpoint.getPort())) {
            String request = "GET /box/k HTTP/1.1\r\nConnection: close\r\n" + headers + "\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().readNBytes(bytesMax).length;
        }
    }
}
