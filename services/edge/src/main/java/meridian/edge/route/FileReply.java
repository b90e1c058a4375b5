package meridian.edge.route;

import java.util.Optional;
import meridian.component.ObjectSource;
import meridian.edge.request.Reply;

/**
 * A static file response.
 *
 * @param reply with complete headers, including Content-Length, which for HEAD differs from the body's
 * @param part sent after the headers instead of the reply's own body, which is then empty
 */
public record FileReply(Reply reply, Optional<Part> part) {
    /** A range of a file. */
    public record Part(ObjectSource.Content content, long offset, long length) {}
}
