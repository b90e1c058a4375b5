package meridian.run;

import java.util.List;
import meridian.base.Bytes;
import meridian.base.NodeId;

/**
 * Connects users to the processes and the resources of applications. A stream carries bytes in both directions. It is kept on one
 * node and can be used through any. It ends when it has not been used for a minute or two. Methods block.
 *
 * <p>Reads and writes have offsets, so the last of each can be repeated.
 */
public interface Streams {
    /** The most bytes in one read or write. */
    int CHUNK_BYTES_MAX = 256 << 10;

    /** @param isLast whether no more bytes follow */
    record Chunk(long offset, Bytes bytes, boolean isLast) {}

    /** @param id of an instance or a run */
    record Target(String application, NodeId node, String id) {}

    /** Starts a command beside an instance, and returns the id of its stream. That has the frames of {@code docs/runner.md}. */
    String exec(Target instance, List<String> command);

    /** Returns the id of the stream of a run that was started with one. It can be claimed once. */
    String attach(Target run);

    /** Returns the id of a new connection to a port in an instance's network. */
    String connect(Target instance, int port);

    /** Returns the id of a new connection to a resource, with the login of the application's user. */
    String connect(String application, Link link);

    /** Waits a few seconds for bytes, and returns none if there are none. */
    Chunk read(String application, String stream, long offset);

    /** Returns false if the process has not taken the previous bytes within a few seconds. The write must then be repeated. */
    boolean write(String application, String stream, Chunk chunk);

    void close(String application, String stream);
}
