package meridian.edge.proxy;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.edge.request.Reply;
import meridian.edge.route.Action;
import meridian.edge.route.FileReply;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Streams a file as fast as the client reads it. Disk reads block, so they run on separate threads. */
final class FileSender implements RequestHandler {
    private static final int PIECE_MAX = 256 << 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Logger LOG = LoggerFactory.getLogger(FileSender.class);

    private final Action.Files files;
    private final Exchange exchange;
    private final LoopContext loop;
    private FileReply.@Nullable Part part;
    private long sent;
    private boolean isReading;

    FileSender(Action.Files files, Exchange exchange, LoopContext loop) {
        this.files = files;
        this.exchange = exchange;
        this.loop = loop;
    }

    @Override
    public void begin() {
        exchange.setTimeout(TIMEOUT);
        feed();
        read(() -> files.find(exchange.request(), exchange.source() == Exchange.Source.CACHE), this::found);
    }

    /** The request body is ignored. */
    @Override
    public void feed() {
        exchange.body().release();
        exchange.client().read(true);
    }

    private <T> void read(Supplier<T> reading, Consumer<T> then) {
        isReading = true;
        Tasks.supply(reading::get)
                .thenAcceptAsync(
                        result -> {
                            isReading = false;
                            if (!exchange.isOver()) {
                                then.accept(result);
                            }
                        },
                        loop::execute)
                .exceptionallyAsync(
                        error -> {
                            LOG.warn(
                                    "Failed to send the file for {}: {}",
                                    exchange.request().path(),
                                    error.getMessage());
                            failed();
                            return null;
                        },
                        loop::execute);
    }

    private void failed() {
        if (part == null) {
            exchange.reply(Reply.of(HttpResponseStatus.INTERNAL_SERVER_ERROR, "The file cannot be read."));
        } else {
            exchange.abort();
        }
    }

    private void found(FileReply found) {
        if (found.part().isEmpty()) {
            exchange.reply(found.reply());
            return;
        }
        part = found.part().get();
        exchange.respond(new DefaultHttpResponse(
                HttpVersion.HTTP_1_1,
                found.reply().status(),
                found.reply().headers().copy()));
        sendMore(part);
    }

    private void sendMore(FileReply.Part wanted) {
        if (sent == wanted.length()) {
            exchange.responseEnded(LastHttpContent.EMPTY_LAST_CONTENT);
            return;
        }
        int length = (int) Math.min(PIECE_MAX, wanted.length() - sent);
        read(() -> wanted.content().read(wanted.offset() + sent, length), this::send);
    }

    private void send(byte[] piece) {
        if (piece.length == 0) {
            // The file is shorter than the announced length.
            exchange.abort();
            return;
        }
        sent += piece.length;
        exchange.setTimeout(TIMEOUT);
        exchange.respond(new DefaultHttpContent(Unpooled.wrappedBuffer(piece)));
        exchange.client().flush();
        if (exchange.client().isWritable()) {
            // The client may have signalled writability during the write; then the next read is already in progress.
            clientWritable();
        }
    }

    @Override
    public void clientWritable() {
        if (part != null && !isReading && !exchange.isOver()) {
            sendMore(part);
        }
    }

    @Override
    public void timeUp() {
        exchange.abort();
    }
}
