package meridian.edge.route;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.edge.request.Request;
import meridian.server.config.Kind;

/** A template whose names in braces stand for parts of a request. Other braces are literal. */
record Template(String text, List<Part> parts) {
    private static final Pattern NAME = Pattern.compile("\\{([a-zA-Z0-9][a-zA-Z0-9-]*)}");

    static final Kind<Template> KIND = Kind.of("a string with placeholders such as {host}", "/", Template::parse);

    /** A piece of the text. */
    private sealed interface Part {}

    private record Plain(String text) implements Part {}

    private record Known(Variable variable) implements Part {}

    private record Captured(String name) implements Part {}

    static Template parse(String text) {
        if (text.chars().anyMatch(character -> character < ' ' && character != '\t')) {
            throw new IllegalArgumentException("line breaks and control characters cannot be sent");
        }
        List<Part> parts = new ArrayList<>();
        Matcher names = NAME.matcher(text);
        int done = 0;
        while (names.find()) {
            if (names.start() > done) {
                parts.add(new Plain(text.substring(done, names.start())));
            }
            String name = names.group(1);
            parts.add(Variable.named(name).<Part>map(Known::new).orElseGet(() -> new Captured(name)));
            done = names.end();
        }
        if (done < text.length()) {
            parts.add(new Plain(text.substring(done)));
        }
        return new Template(text, List.copyOf(parts));
    }

    long placeholders() {
        return parts.stream().filter(part -> !(part instanceof Plain)).count();
    }

    /** @param where the location for error messages */
    void check(String where, List<PathPattern> paths) {
        for (Part part : parts) {
            for (PathPattern path : paths) {
                if (part instanceof Captured(String name) && !path.names().contains(name)) {
                    List<String> known = new ArrayList<>(path.names());
                    known.addAll(Variable.names());
                    throw new IllegalArgumentException(where + ": {" + name + "} stands for nothing with the path '"
                            + path.text() + "'; known there: " + String.join(", ", known));
                }
            }
        }
    }

    /** @param headers the headers being edited, where the request id is looked up first */
    String fill(Request request, Match match, HttpHeaders headers) {
        if (parts.size() == 1 && parts.getFirst() instanceof Plain) {
            return text;
        }
        StringBuilder filled = new StringBuilder();
        for (Part part : parts) {
            filled.append(
                    switch (part) {
                        case Plain plain -> plain.text;
                        case Known known -> known.variable.of(request, headers);
                        case Captured captured -> match.path(request.path()).captured(request.path(), captured.name);
                    });
        }
        return filled.toString();
    }
}
