package meridian.edge.route;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.edge.request.OwnHeaders;
import meridian.edge.request.Request;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Header edits, applied in the order remove, set, add. */
record HeaderEdits(List<String> remove, List<Edit> set, List<Edit> add) {
    private static final Pattern TOKEN = Pattern.compile("[!#$%&'*+.^_`|~0-9a-zA-Z-]+");
    /** Framing and connection headers. Editing them would allow request smuggling. */
    private static final Set<String> OF_THE_CONNECTION = Set.of(
            "connection",
            "content-length",
            "keep-alive",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    HeaderEdits {
        remove = List.copyOf(remove);
        set = List.copyOf(set);
        add = List.copyOf(add);
        Stream.of(set, add).flatMap(List::stream).map(Edit::name).forEach(HeaderEdits::check);
        remove.forEach(HeaderEdits::check);
    }

    /** One header and its value. */
    record Edit(String name, Template value) {}

    static HeaderEdits read(Fields fields) {
        return new HeaderEdits(
                fields.values("remove", Kinds.TEXT, "Headers to remove."),
                edits(fields.namedValues("set", Template.KIND, "Headers to set, replacing existing values, by name.")),
                edits(fields.namedValues("add", Template.KIND, "Headers to add to existing values, by name.")));
    }

    private static List<Edit> edits(Map<String, Template> values) {
        return values.entrySet().stream()
                .map(it -> new Edit(it.getKey(), it.getValue()))
                .toList();
    }

    private static void check(String name) {
        if (!TOKEN.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "'" + name + "' cannot be a header's name: use letters, digits and dashes");
        }
        if (OF_THE_CONNECTION.contains(name.toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException(
                    "header " + name + " belongs to the connection, and the gateway sets it as needed: leave it out");
        }
    }

    Stream<Template> templates() {
        return Stream.concat(set.stream(), add.stream()).map(Edit::value);
    }

    void check(String where, List<PathPattern> paths) {
        Stream.of(set, add).flatMap(List::stream).forEach(it -> it.value.check(where + ": " + it.name, paths));
    }

    /**
     * Headers whose underscore spellings clients may not send either. A name configured with an underscore means only
     * that header: removing Content_Length must not remove the body's length.
     */
    OwnHeaders own() {
        return new OwnHeaders(Stream.concat(remove.stream(), set.stream().map(Edit::name))
                .filter(name -> name.indexOf('_') < 0)
                .toList());
    }

    void apply(Request request, Match match, HttpHeaders headers) {
        for (int i = 0; i < remove.size(); i++) {
            headers.remove(remove.get(i));
        }
        for (int i = 0; i < set.size(); i++) {
            headers.set(set.get(i).name, set.get(i).value.fill(request, match, headers));
        }
        for (int i = 0; i < add.size(); i++) {
            headers.add(add.get(i).name, add.get(i).value.fill(request, match, headers));
        }
    }
}
