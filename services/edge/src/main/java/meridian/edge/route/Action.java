package meridian.edge.route;

import meridian.edge.request.Reply;
import meridian.edge.request.Request;

/** The routing decision for one request. */
public sealed interface Action {
    /** Forward it to an endpoint of this service. */
    record ToService(String service) implements Action {}

    /** Send it as a request on a NATS subject. */
    record ToSubject(String subject) implements Action {}

    /** Send a local reply, which may be a redirect. */
    record Respond(Reply reply) implements Action {}

    /** Serve a file. */
    record Files(StaticFiles files, String path) implements Action {
        /**
         * Looks up the file. It blocks on the disk, so it must never run on an event loop; the request must not change
         * meanwhile.
         *
         * @param isForCache whether the response goes to the gateway's cache
         * @throws java.io.UncheckedIOException on a disk error
         */
        public FileReply find(Request request, boolean isForCache) {
            return files.find(request, path, isForCache);
        }
    }
}
