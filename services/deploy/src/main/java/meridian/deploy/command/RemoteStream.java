package meridian.deploy.command;

import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import meridian.base.Bytes;
import meridian.command.ApiCall;
import meridian.command.ApiFailure;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.deploy.StreamApi;
import meridian.run.Streams;

/** The user's end of one of the {@link Streams}. One thread reads it, and any may write. Its methods throw a {@link Failure}. */
final class RemoteStream extends InputStream {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final int ATTEMPTS_MAX = 3;

    private final ClusterConnection cluster;
    private final String application;
    private final String id;
    private Streams.Chunk chunk = new Streams.Chunk(0, Bytes.EMPTY, false);
    private int position;
    private long written;

    RemoteStream(ClusterConnection cluster, String application, String id) {
        this.cluster = cluster;
        this.application = application;
        this.id = id;
    }

    private <Q, R> R call(ApiCall<Q, R> call, Q request) {
        for (int attempt = 1; ; attempt++) {
            try {
                return call.sendRepeatable(cluster.api(), request, TIMEOUT);
            } catch (Failure e) {
                if (attempt == ATTEMPTS_MAX
                        || (e instanceof ApiFailure refusal
                                && !refusal.error().code().isTemporary())) {
                    throw e;
                }
            }
        }
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, into.length);
        while (length > 0 && position == chunk.bytes().length()) {
            if (chunk.isLast()) {
                return -1;
            }
            chunk = call(StreamApi.READ, new StreamApi.Read(application, id, chunk.offset() + position));
            position = 0;
        }
        int count = Math.min(length, chunk.bytes().length() - position);
        System.arraycopy(chunk.bytes().array(), position, into, offset, count);
        position += count;
        return count;
    }

    synchronized void write(byte[] bytes, boolean isLast) {
        StreamApi.Write write = new StreamApi.Write(application, id, written, Bytes.wrap(bytes), isLast);
        boolean isTaken = false;
        while (!isTaken) {
            isTaken = call(StreamApi.WRITE, write);
        }
        written += bytes.length;
    }

    @Override
    public void close() {
        try {
            var _ = StreamApi.CLOSE.send(cluster, new StreamApi.Close(application, id));
        } catch (Failure _) {
            // The node closes a stream that is not used.
        }
    }
}
