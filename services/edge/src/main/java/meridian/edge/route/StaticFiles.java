package meridian.edge.route;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import meridian.base.Disk;
import meridian.base.Disk.Found;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;

/** Serves the files of one folder. Nothing outside it is ever served, regardless of request paths and links. */
final class StaticFiles {
    /** The only public name with a leading dot (RFC 8615). */
    private static final String WELL_KNOWN = ".well-known";

    private static final FileReply METHOD_REFUSED = new FileReply(
            Reply.of(HttpResponseStatus.METHOD_NOT_ALLOWED, "Files are read-only: use GET or HEAD.")
                    .with(HttpHeaderNames.ALLOW, "GET, HEAD"),
            Optional.empty());
    private static final FileReply NOTHING_THERE =
            new FileReply(Reply.of(HttpResponseStatus.NOT_FOUND, "File not found."), Optional.empty());

    private final Destination.Folder config;
    private final Disk disk;

    StaticFiles(Destination.Folder config, Disk disk) {
        this.config = config;
        this.disk = disk;
    }

    FileReply find(Request request, String path) {
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            return METHOD_REFUSED;
        }
        // Resolved each time, because a deployment often switches a link.
        Optional<Path> root = disk.find(config.folder()).map(Found::real);
        return root.flatMap(it -> reply(request, it, path)).orElse(NOTHING_THERE);
    }

    private Optional<FileReply> reply(Request request, Path root, String path) {
        Optional<Path> name = name(path);
        Optional<Found> found = name.flatMap(it -> within(root, it));
        if (found.isPresent() && found.get().isFolder()) {
            if (!path.endsWith("/")) {
                return Optional.of(toFolder(request));
            }
            name = name.flatMap(folder -> index(root, folder));
        } else if (found.isEmpty() || path.endsWith("/")) {
            name = Optional.empty();
        }
        return name.or(() -> config.fallback().map(Path::of)).flatMap(it -> send(request, root, it));
    }

    /** Without the slash, the page's relative links would resolve against the parent folder. */
    private static FileReply toFolder(Request request) {
        String query = request.target().query().map(it -> "?" + it).orElse("");
        Reply moved = Route.moved(HttpResponseStatus.PERMANENT_REDIRECT, request.path() + "/" + query);
        return new FileReply(moved, Optional.empty());
    }

    private Optional<Path> index(Path root, Path folder) {
        return config.index().stream()
                .map(folder::resolve)
                .filter(it -> within(root, it).filter(file -> !file.isFolder()).isPresent())
                .findFirst();
    }

    private Optional<Found> within(Path root, Path name) {
        return disk.find(root.resolve(name)).filter(it -> it.real().startsWith(root));
    }

    /** Resolves a path below the folder; empty if it cannot name a public file. */
    private static Optional<Path> name(String path) {
        Path name = Path.of("");
        int at = 1;
        while (at < path.length()) {
            int end = PathPattern.segmentEnd(path, at);
            Optional<String> segment = segment(path.substring(at, end));
            if (segment.isEmpty()) {
                return Optional.empty();
            }
            try {
                name = name.resolve(segment.get());
            } catch (InvalidPathException _) {
                return Optional.empty();
            }
            at = end + 1;
        }
        return Optional.of(name);
    }

    private static Optional<String> segment(String escaped) {
        // The decoder is for forms, where a plus is a space.
        String segment = QueryStringDecoder.decodeComponent(escaped.replace("+", "%2B"));
        boolean hidden = segment.startsWith(".") && !segment.equals(WELL_KNOWN);
        boolean several = segment.isEmpty() || segment.indexOf('/') >= 0 || segment.indexOf('\\') >= 0;
        return hidden || several ? Optional.empty() : Optional.of(segment);
    }

    private Optional<FileReply> send(Request request, Path root, Path name) {
        String type = MediaTypes.of(name.toString());
        if (config.precompressed()) {
            for (Encoding encoding : Encoding.values()) {
                Optional<Found> smaller = encoding.isWantedBy(request.headers())
                        ? file(root, Path.of(name + encoding.suffix()))
                        : Optional.empty();
                if (smaller.isPresent()) {
                    return smaller.map(it -> new Selected(it, type, Optional.of(encoding), config).reply(request));
                }
            }
        }
        return file(root, name).map(it -> new Selected(it, type, Optional.empty(), config).reply(request));
    }

    private Optional<Found> file(Path root, Path name) {
        return within(root, name).filter(it -> !it.isFolder());
    }
}
