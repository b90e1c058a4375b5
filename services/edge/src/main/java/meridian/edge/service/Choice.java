package meridian.edge.service;

import meridian.edge.request.Reply;

/** The result of choosing an endpoint for a request. */
public sealed interface Choice permits Choice.None, Attempt {
    /**
     * No endpoint is available.
     *
     * @param isEmpty whether the service has none, rather than being at a limit
     */
    record None(Reply reply, boolean isEmpty) implements Choice {}
}
