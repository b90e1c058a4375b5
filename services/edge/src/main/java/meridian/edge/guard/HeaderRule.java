package meridian.edge.guard;

import com.google.re2j.Pattern;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Matches requests by a header's presence or value. */
public record HeaderRule(String name, Optional<String> exact, Optional<String> prefix, Optional<Pattern> regex) {
    public HeaderRule {
        if (Stream.of(exact, prefix, regex).filter(Optional::isPresent).count() > 1) {
            throw new IllegalArgumentException(
                    "header " + name + " has more than one of exact, prefix and regex: keep one, or write two rules");
        }
    }

    static HeaderRule read(Fields fields) {
        return new HeaderRule(
                fields.required("name", Kinds.TEXT, "The header's name."),
                fields.optional("exact", Kinds.TEXT, "The whole value."),
                fields.optional("prefix", Kinds.TEXT, "A prefix of the value."),
                fields.optional("regex", Kinds.REGEX, "A regular expression that the whole value matches."));
    }

    boolean fits(HttpHeaders headers) {
        if (!headers.contains(name)) {
            return false;
        }
        List<String> values = headers.getAll(name);
        for (int i = 0; i < values.size(); i++) {
            if (fits(values.get(i))) {
                return true;
            }
        }
        return false;
    }

    private boolean fits(String value) {
        if (exact.isPresent()) {
            return Secrets.same(exact.get(), value);
        }
        if (prefix.isPresent()) {
            return value.startsWith(prefix.get());
        }
        return regex.isEmpty() || regex.get().matcher(value).matches();
    }
}
