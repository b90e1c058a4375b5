package meridian.edge.route;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.base.Disk;
import meridian.component.ObjectSource;
import meridian.edge.http.Encoding;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;

/** Serves the files of a folder, or the objects of a bucket. */
final class StaticFiles {
    /** The only public name with a leading dot (RFC 8615). */
    private static final String WELL_KNOWN = ".well-known";

    private static final FileReply METHOD_REFUSED = new FileReply(
            Reply.of(HttpResponseStatus.METHOD_NOT_ALLOWED, "Files are read-only: use GET or HEAD.")
                    .with(HttpHeaderNames.ALLOW, "GET, HEAD"),
            Optional.empty());

    private final Destination.Folder config;
    private final Supplier<Optional<FileTree>> trees;

    /** @throws IllegalArgumentException if it needs the object storage, and there is none */
    StaticFiles(Destination.Folder config, Disk disk, Optional<ObjectSource> storage) {
        this.config = config;
        if (config.bucket().isPresent()) {
            ObjectSource objects = storage.orElseThrow(() -> new IllegalArgumentException(
                    "files.bucket needs the cluster's object storage: run the gateway in a node"));
            trees = () -> Optional.of(new BucketTree(objects, config.bucket().orElseThrow(), config.index()));
        } else {
            // Resolved each time, because a deployment often switches a link.
            trees = () -> config.folder().flatMap(disk::find).map(root -> new FolderTree(disk, root.real()));
        }
    }

    /** @param isForCache whether the response goes to the gateway's cache */
    FileReply find(Request request, String path, boolean isForCache) {
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            return METHOD_REFUSED;
        }
        Optional<FileTree> tree = trees.get();
        FileReply found = tree.flatMap(it -> reply(request, it, path))
                .orElseGet(() ->
                        new FileReply(Reply.of(HttpResponseStatus.NOT_FOUND, "File not found."), Optional.empty()));
        if (isForCache) {
            tree.ifPresent(it -> it.addCacheHeaders(found.reply().headers()));
        }
        return found;
    }

    private Optional<FileReply> reply(Request request, FileTree tree, String path) {
        Optional<String> name = name(path);
        if (name.filter(tree::isFolder).isPresent()) {
            if (!path.endsWith("/")) {
                return Optional.of(toFolder(request));
            }
            name = name.flatMap(folder -> index(tree, folder));
        } else {
            name = name.filter(it -> !path.endsWith("/") && tree.file(it).isPresent());
        }
        return name.or(config::fallback).flatMap(it -> send(request, tree, it));
    }

    /** Without the slash, the page's relative links would resolve against the parent folder. */
    private static FileReply toFolder(Request request) {
        String query = request.target().query().map(it -> "?" + it).orElse("");
        Reply moved = Route.moved(HttpResponseStatus.PERMANENT_REDIRECT, request.path() + "/" + query);
        return new FileReply(moved, Optional.empty());
    }

    private Optional<String> index(FileTree tree, String folder) {
        return config.index().stream()
                .map(it -> folder.isEmpty() ? it : folder + "/" + it)
                .filter(it -> tree.file(it).isPresent())
                .findFirst();
    }

    /** Decodes a path; empty if it cannot name a public file. */
    private static Optional<String> name(String path) {
        List<String> segments = new ArrayList<>();
        int at = 1;
        while (at < path.length()) {
            int end = PathPattern.segmentEnd(path, at);
            Optional<String> segment = segment(path.substring(at, end));
            if (segment.isEmpty()) {
                return Optional.empty();
            }
            segments.add(segment.get());
            at = end + 1;
        }
        return Optional.of(String.join("/", segments));
    }

    private static Optional<String> segment(String escaped) {
        // The decoder is for forms, where a plus is a space.
        String segment = QueryStringDecoder.decodeComponent(escaped.replace("+", "%2B"));
        boolean hidden = segment.startsWith(".") && !segment.equals(WELL_KNOWN);
        boolean several = segment.isEmpty() || segment.indexOf('/') >= 0 || segment.indexOf('\\') >= 0;
        return hidden || several ? Optional.empty() : Optional.of(segment);
    }

    private Optional<FileReply> send(Request request, FileTree tree, String name) {
        String type = MediaTypes.of(name);
        if (config.precompressed()) {
            for (Encoding encoding : Encoding.values()) {
                Optional<FileTree.File> smaller =
                        encoding.isWantedBy(request.headers()) ? tree.file(name + encoding.suffix()) : Optional.empty();
                if (smaller.isPresent()) {
                    return smaller.map(it -> new Selected(it, type, Optional.of(encoding), config).reply(request));
                }
            }
        }
        return tree.file(name).map(it -> new Selected(it, type, Optional.empty(), config).reply(request));
    }
}
