package meridian.edge.route;

import java.nio.file.Path;
import java.util.Optional;
import meridian.edge.request.Reply;

/**
 * A static file response.
 *
 * @param reply with complete headers, including Content-Length, which for HEAD differs from the body's
 * @param part sent after the headers instead of the reply's own body, which is then empty
 */
public record FileReply(Reply reply, Optional<Part> part) {
    /** A range of a file. Even with links resolved, it is inside the configured folder. */
    public record Part(Path file, long offset, long length) {}
}
