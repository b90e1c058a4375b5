package meridian.edge.route;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.edge.request.Reply;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** A route's configured destination. */
sealed interface Destination {
    /** One service, or several by weight. */
    record Services(List<Share> shares) implements Destination {
        public Services {
            shares = List.copyOf(shares);
            if (shares.stream().mapToLong(Share::weight).sum() == 0) {
                throw new IllegalArgumentException("split: all weights are 0: give one of the services more");
            }
        }
    }

    /** A service and its weight. */
    record Share(String service, int weight) {
        private static final int WEIGHT_MAX = 1_000_000;

        public Share {
            if (weight > WEIGHT_MAX) {
                throw new IllegalArgumentException(
                        "weight " + weight + " of " + service + " exceeds " + WEIGHT_MAX + ": divide all by the same");
            }
        }

        static Share read(Fields fields) {
            return new Share(
                    fields.required("service", Kinds.SERVICE, "The service that handles the request."),
                    fields.value("weight", Kinds.COUNT_OR_NONE, "1", "Weight relative to the others."));
        }
    }

    /** A NATS subject. */
    record Subject(Template name) implements Destination {}

    /** A redirect. */
    record Redirect(Template to, HttpResponseStatus status) implements Destination {
        private static final String TO_TLS = "https://{host}{path}";
        private static final List<Integer> STATUSES = List.of(301, 302, 303, 307, 308);

        public Redirect {
            if (!STATUSES.contains(status.code())) {
                throw new IllegalArgumentException("redirect: status " + status.code()
                        + " is not a redirect: use 307 (temporary), 308 (permanent), or 301, 302, 303");
            }
        }

        /** Whether a client would be redirected to the URL that it requested. */
        boolean leadsBack(Match match) {
            return to.text().equals(TO_TLS)
                    && match.scheme().isEmpty()
                    && match.listeners().isEmpty();
        }

        static Redirect read(Fields fields) {
            return new Redirect(
                    fields.value(
                            "to",
                            Template.KIND,
                            TO_TLS,
                            "The location, with {host}, {path} and the captures of the route's path; the query is kept unless this has one."),
                    HttpResponseStatus.valueOf(fields.value(
                            "status", Kinds.STATUS, "307", "307 temporary, 308 permanent; both keep the method.")));
        }
    }

    /** A fixed response. */
    record Fixed(Reply reply) implements Destination {
        static Fixed read(Fields fields) {
            int status = fields.value("status", Kinds.STATUS, "200", "The response status.");
            String type = fields.value("type", Kinds.TEXT, "text/plain; charset=utf-8", "The content type.");
            String text = fields.value("text", Kinds.TEXT, "", "The response body.");
            if (status < HttpResponseStatus.OK.code()) {
                throw new IllegalArgumentException("status " + status + " is not a final status: use 200 or above");
            }
            HttpHeaders headers = new DefaultHttpHeaders();
            if (!text.isEmpty()) {
                headers.set(HttpHeaderNames.CONTENT_TYPE, type);
            }
            return new Fixed(new Reply(HttpResponseStatus.valueOf(status), headers, Bytes.utf8(text)));
        }
    }

    /**
     * Static files.
     *
     * @param index index files of a folder; the first that exists is used
     * @param fallback served if no file matches, for applications with client-side routing
     */
    record Folder(
            Optional<Path> folder,
            Optional<String> bucket,
            List<String> index,
            Optional<String> fallback,
            String cacheControl,
            boolean precompressed)
            implements Destination {
        private static final Kind<String> BUCKET = Kind.of("a bucket's name", "site", name -> {
            if (!name.matches("[a-z0-9][a-z0-9.-]*")) {
                throw new IllegalArgumentException("only lower-case letters, digits, dots and dashes are allowed");
            }
            return name;
        });

        static Folder read(Fields fields) {
            List<String> index = fields.values(
                    "index", Kinds.TEXT, "Index files of a folder, in this order; by default index.html.");
            return new Folder(
                    fields.optional(
                                    "folder",
                                    Kinds.FILE,
                                    "The root folder; the route's rewrite gives the path below it.")
                            .map(fields.folder()::resolve),
                    fields.optional(
                            "bucket", BUCKET, "A bucket of the cluster instead of a folder; only in a node's gateway."),
                    index.isEmpty() ? List.of("index.html") : index,
                    fields.optional("fallback", Kinds.TEXT, "A file in the folder that is served if no file matches."),
                    fields.value("cache-control", Kinds.TEXT, "no-cache", "How long responses may be cached."),
                    fields.value(
                            "precompressed",
                            Kinds.YES_OR_NO,
                            "true",
                            "Serves precompressed files (.br, .zst, .gz) to clients that accept them."));
        }
    }
}
