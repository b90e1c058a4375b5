package meridian.server.streaming;

import java.nio.ByteBuffer;
import java.util.Iterator;

/** The concatenation of arrays. A read is short only at the end, and takes no array before it needs it. */
public final class PieceInput extends BulkInput {
    private final Iterator<byte[]> pieces;
    private ByteBuffer piece = ByteBuffer.allocate(0);

    public PieceInput(Iterator<byte[]> pieces) {
        this.pieces = pieces;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        int done = 0;
        while (done < length && (piece.hasRemaining() || pieces.hasNext())) {
            if (!piece.hasRemaining()) {
                piece = ByteBuffer.wrap(pieces.next());
            }
            int count = Math.min(length - done, piece.remaining());
            piece.get(into, offset + done, count);
            done += count;
        }
        return done == 0 && length > 0 ? -1 : done;
    }
}
