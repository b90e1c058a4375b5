package meridian.edge.route;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.List;
import meridian.edge.request.Request;
import meridian.server.config.Kind;

/** The hash key for sticky traffic splits. */
sealed interface HashBy {
    Kind<HashBy> KIND =
            Kind.of("one of source, path, header NAME or cookie NAME, such as cookie session", "source", HashBy::parse);

    private static HashBy parse(String text) {
        String[] words = text.split("\\s+", -1);
        return switch (words.length == 1 ? text : words[0] + " NAME") {
            case "source" -> new Source();
            case "path" -> new Path();
            case "header NAME" -> new Header(words[1]);
            case "cookie NAME" -> new Cookie(words[1]);
            default -> throw new IllegalArgumentException("nothing to go by");
        };
    }

    /** Requests without the header or cookie are hashed by source address. */
    int of(Request request);

    /** The client's address. */
    record Source() implements HashBy {
        @Override
        public int of(Request request) {
            return mixed(request.client().address().getAddress().hashCode());
        }
    }

    /** The path without the query. */
    record Path() implements HashBy {
        @Override
        public int of(Request request) {
            return mixed(request.path().hashCode());
        }
    }

    /** The first header of a name. */
    record Header(String name) implements HashBy {
        @Override
        public int of(Request request) {
            String value = request.headers().get(name);
            return value == null ? new Source().of(request) : mixed(value.hashCode());
        }
    }

    /** The first cookie of a name. */
    record Cookie(String name) implements HashBy {
        @Override
        public int of(Request request) {
            List<String> headers = request.headers().getAll(HttpHeaderNames.COOKIE);
            for (int i = 0; i < headers.size(); i++) {
                String cookies = headers.get(i);
                int at = valueStart(cookies);
                if (at >= 0) {
                    int end = cookies.indexOf(';', at);
                    String value = cookies.substring(at, end < 0 ? cookies.length() : end);
                    return mixed(value.strip().hashCode());
                }
            }
            return new Source().of(request);
        }

        private int valueStart(String cookies) {
            int at = 0;
            while (at < cookies.length()) {
                while (at < cookies.length() && cookies.charAt(at) == ' ') {
                    at++;
                }
                int equals = at + name.length();
                if (cookies.startsWith(name, at) && cookies.startsWith("=", equals)) {
                    return equals + 1;
                }
                int next = cookies.indexOf(';', at);
                at = next < 0 ? cookies.length() : next + 1;
            }
            return -1;
        }
    }

    /** The finalizer of MurmurHash3. */
    static int mixed(int hash) {
        int mixed = (hash ^ (hash >>> 16)) * 0x85ebca6b;
        mixed = (mixed ^ (mixed >>> 13)) * 0xc2b2ae35;
        return mixed ^ (mixed >>> 16);
    }
}
