package meridian.edge.route;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.base.Bytes;
import meridian.edge.http.ByteRange;
import meridian.edge.http.Encoding;
import meridian.edge.http.Preconditions;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.server.HttpDate;

/** The file selected for a request. Applies the preconditions and ranges of RFC 9110. */
record Selected(FileTree.File file, String type, Optional<Encoding> encoding, Destination.Folder config) {
    FileReply reply(Request request) {
        HttpHeaders requested = request.headers();
        Preconditions conditions = new Preconditions(
                requested, tag(), OptionalLong.of(file.modified().toEpochMilli()));
        return switch (conditions.verdict()) {
            case FAILED ->
                new FileReply(
                        Reply.of(HttpResponseStatus.PRECONDITION_FAILED, "The file has changed: retry without If-*."),
                        Optional.empty());
            case NOT_MODIFIED -> whole(HttpResponseStatus.NOT_MODIFIED, validators(), 0);
            case SEND -> {
                boolean partly = request.method().equals(HttpMethod.GET) && conditions.allowRange();
                yield send(
                        request,
                        partly ? ByteRange.of(requested.get(HttpHeaderNames.RANGE), file.size()) : ByteRange.ALL);
            }
        };
    }

    private FileReply send(Request request, ByteRange range) {
        HttpHeaders headers = validators()
                .set(HttpHeaderNames.CONTENT_TYPE, type)
                .set(HttpHeaderNames.ACCEPT_RANGES, HttpHeaderValues.BYTES);
        // The headers of a precompressed file describe the archive.
        encoding.ifPresentOrElse(
                it -> headers.set(HttpHeaderNames.CONTENT_ENCODING, it.coding()),
                () -> file.headers().forEach(headers::set));
        return switch (range) {
            case ByteRange.Whole _ -> {
                headers.set(HttpHeaderNames.CONTENT_LENGTH, file.size());
                yield whole(HttpResponseStatus.OK, headers, request.method().equals(HttpMethod.HEAD) ? 0 : file.size());
            }
            case ByteRange.Part part -> {
                headers.set(HttpHeaderNames.CONTENT_LENGTH, part.to() - part.from())
                        .set(HttpHeaderNames.CONTENT_RANGE, part.contentRange(file.size()));
                yield reply(HttpResponseStatus.PARTIAL_CONTENT, headers, part.from(), part.to() - part.from());
            }
            case ByteRange.Outside _ ->
                new FileReply(
                        Reply.of(
                                        HttpResponseStatus.REQUESTED_RANGE_NOT_SATISFIABLE,
                                        "The file has " + file.size() + " bytes: request a range within it.")
                                .with(HttpHeaderNames.CONTENT_RANGE, "bytes */" + file.size()),
                        Optional.empty());
        };
    }

    private FileReply whole(HttpResponseStatus status, HttpHeaders headers, long length) {
        return reply(status, headers, 0, length);
    }

    private FileReply reply(HttpResponseStatus status, HttpHeaders headers, long offset, long length) {
        Reply reply = new Reply(status, headers, Bytes.EMPTY);
        return new FileReply(
                reply,
                length == 0 ? Optional.empty() : Optional.of(new FileReply.Part(file.content(), offset, length)));
    }

    /** The validators and caching headers. */
    private HttpHeaders validators() {
        HttpHeaders headers = new DefaultHttpHeaders()
                .set(HttpHeaderNames.ETAG, tag())
                .set(
                        HttpHeaderNames.LAST_MODIFIED,
                        HttpDate.format(file.modified().toEpochMilli()))
                .set(
                        HttpHeaderNames.CACHE_CONTROL,
                        file.headers().getOrDefault("cache-control", config.cacheControl()));
        return config.precompressed() ? headers.set(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING) : headers;
    }

    private String tag() {
        return encoding.map(it -> file.tag().replaceFirst("\"$", "-" + it.coding() + "\""))
                .orElse(file.tag());
    }
}
