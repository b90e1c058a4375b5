package meridian.edge.service;

import meridian.edge.request.Reply;

/** The result of choosing an endpoint for a request. */
public sealed interface Choice permits Choice.None, Attempt {
    /** No endpoint is available. */
    record None(Reply reply) implements Choice {}
}
