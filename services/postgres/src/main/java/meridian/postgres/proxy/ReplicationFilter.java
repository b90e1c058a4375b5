package meridian.postgres.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Limits a replication connection to logical replication with PostgreSQL's own plugins. Without it, the attribute REPLICATION allows
 * loading any library into the server, and copying its files. The server accepts replication commands only as simple queries.
 */
final class ReplicationFilter extends ByteToMessageDecoder {
    private static final int HEAD_BYTES = 1 + Integer.BYTES;
    private static final int QUERY_BYTES_MAX = 64 << 10;

    private static final Pattern RESTRICTED =
            Pattern.compile("(?i)BASE_BACKUP|UPLOAD_MANIFEST|CREATE_REPLICATION_SLOT|START_REPLICATION");
    private static final Pattern ALLOWED = Pattern.compile(
            "CREATE_REPLICATION_SLOT +(\"?)\\w+\\1 +(TEMPORARY +)?LOGICAL +(\"?)(pgoutput|test_decoding)\\3[ ;\\x00]"
                    + "|START_REPLICATION +SLOT +(\"?)\\w+\\5 +LOGICAL ");

    /** The bytes of the current message that have yet to be passed on. */
    private long remaining;

    private boolean refused;

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (refused) {
            in.skipBytes(in.readableBytes());
        } else if (remaining > 0) {
            int length = (int) Math.min(remaining, in.readableBytes());
            remaining -= length;
            out.add(in.readRetainedSlice(length));
        } else if (in.readableBytes() >= HEAD_BYTES) {
            beginMessage(context, in, out);
        }
    }

    private void beginMessage(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        long length = in.getUnsignedInt(in.readerIndex() + 1) - Integer.BYTES;
        boolean isQuery = in.getByte(in.readerIndex()) == 'Q';
        refused = length < 0 || (isQuery && length > QUERY_BYTES_MAX);
        if (isQuery && !refused) {
            if (in.readableBytes() < HEAD_BYTES + length) {
                return;
            }
            String query = in.toString(in.readerIndex() + HEAD_BYTES, (int) length, StandardCharsets.ISO_8859_1);
            refused =
                    RESTRICTED.matcher(query).find() && !ALLOWED.matcher(query).lookingAt();
        }
        if (refused) {
            Handshake.refuse(
                    context.channel(),
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "permission denied: this user may use only logical replication with pgoutput or test_decoding, in queries of at most 64 KiB");
        } else {
            remaining = length;
            out.add(in.readRetainedSlice(HEAD_BYTES));
        }
    }
}
