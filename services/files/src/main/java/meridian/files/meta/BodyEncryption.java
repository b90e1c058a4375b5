package meridian.files.meta;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.LongStream;
import meridian.base.ByteWriter;
import meridian.base.Encryption;
import meridian.files.chunk.Blob;
import meridian.files.chunk.BlobId;
import meridian.files.chunk.BlobOwner;
import meridian.files.chunk.Blobs;
import meridian.s3.S3Error;
import meridian.server.streaming.Buffers;
import meridian.server.streaming.BulkInput;
import meridian.server.streaming.PieceInput;

/**
 * Encrypts bodies with the cluster's key (SSE-S3) or a client's (SSE-C). A blob consists of separately encrypted segments, so that a
 * range can be read; each is bound to its blob and position.
 */
public record BodyEncryption(Encryption key, boolean ofCustomer) {
    /** An empty record under the customer's key, kept among the object's headers to check the key of a request. */
    public static final String KEY_CHECK = "meridian-key-check";

    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int STORED_BYTES = SEGMENT_BYTES + Encryption.OVERHEAD;
    private static final int ETAG_BYTES = 16;

    public static boolean hasCustomerKey(ObjectMetadata labels) {
        return labels.headers().containsKey(KEY_CHECK);
    }

    /** A backup has the plaintext, except where only a client has the key. */
    BodyEncryption forBackupOf(ObjectVersion version) {
        return hasCustomerKey(version.labels()) ? new BodyEncryption(Encryption.NONE, false) : this;
    }

    ObjectMetadata label(ObjectMetadata labels) {
        return labels.withHeader(
                KEY_CHECK, ofCustomer ? Base64.getEncoder().encodeToString(key.encrypt(new byte[0])) : "");
    }

    /** Throws unless this is the key of the object or upload. */
    void require(ObjectMetadata labels) {
        S3Error.InvalidRequest.unless(
                hasCustomerKey(labels) == ofCustomer,
                ofCustomer
                        ? "The object is not encrypted with a customer key."
                        : "The object is encrypted with a customer key, which the request must provide.");
        try {
            Optional.ofNullable(labels.headers().get(KEY_CHECK))
                    .map(Base64.getDecoder()::decode)
                    .ifPresent(key::decrypt);
        } catch (Encryption.InvalidRecord _) {
            throw S3Error.AccessDenied.because("The customer key is not that of the object.");
        }
    }

    /** As in S3, the ETag of an object with a customer key is not its MD5, which a listing would reveal. */
    Digests conceal(Digests digests) {
        return ofCustomer
                ? new Digests(
                        HexFormat.of().formatHex(key.derive("etag " + digests.etag()), 0, ETAG_BYTES),
                        digests.algorithm(),
                        digests.checksum())
                : digests;
    }

    long plainSize(Blob blob) {
        return key.isEnabled()
                ? blob.size() - Math.ceilDiv(blob.size(), STORED_BYTES) * Encryption.OVERHEAD
                : blob.size();
    }

    Blob write(Blobs blobs, BlobId id, BlobOwner owner, InputStream bytes, long sizeMax) throws IOException {
        return key.isEnabled()
                ? blobs.write(
                        id,
                        owner,
                        new Encrypting(id, bytes, sizeMax),
                        sizeMax + Math.ceilDiv(sizeMax, SEGMENT_BYTES) * Encryption.OVERHEAD)
                : blobs.write(id, owner, bytes, sizeMax);
    }

    /** Reads a range of the plaintext lazily. The caller releases the buffers that it takes. */
    Iterator<ByteBuf> read(Blobs blobs, Blob blob, long from, long to) {
        if (!key.isEnabled()) {
            return blobs.read(blob, from, to);
        }
        long first = from / SEGMENT_BYTES;
        long end = Math.ceilDiv(to, SEGMENT_BYTES);
        PieceInput stored = new PieceInput(
                Buffers.toArrays(blobs.read(blob, first * STORED_BYTES, Math.min(blob.size(), end * STORED_BYTES))));
        byte[] buffer = new byte[STORED_BYTES];
        return LongStream.range(first, end)
                .mapToObj(index -> {
                    byte[] segment =
                            key.decrypt(buffer, 0, stored.read(buffer, 0, STORED_BYTES), context(blob.id(), index));
                    int start = (int) Math.max(0, from - index * SEGMENT_BYTES);
                    int stop = (int) Math.min(segment.length, to - index * SEGMENT_BYTES);
                    return Unpooled.wrappedBuffer(segment, start, stop - start);
                })
                .iterator();
    }

    /** The attempt is random, and the restore of a body with a customer key keeps it. */
    private static byte[] context(BlobId blob, long segment) {
        return new ByteWriter(2 * Long.BYTES).u64(blob.attempt()).u64(segment).toArray();
    }

    private final class Encrypting extends BulkInput {
        private final BlobId id;
        private final InputStream in;
        private final byte[] plain = new byte[SEGMENT_BYTES];
        private final ByteBuffer stored = ByteBuffer.wrap(new byte[STORED_BYTES], 0, 0);
        private long left;
        private long index;

        Encrypting(BlobId id, InputStream in, long sizeMax) {
            this.id = id;
            this.in = in;
            this.left = sizeMax;
        }

        @Override
        @SuppressWarnings("ByteBufferBackingArray") // It wraps a whole array.
        public int read(byte[] into, int offset, int length) throws IOException {
            if (!stored.hasRemaining()) {
                int count = in.readNBytes(plain, 0, (int) Math.min(SEGMENT_BYTES, left));
                if (count == 0) {
                    return -1;
                }
                left -= count;
                key.encrypt(plain, count, context(id, index++), stored.array(), 0);
                stored.clear().limit(count + Encryption.OVERHEAD);
            }
            int count = Math.min(length, stored.remaining());
            stored.get(into, offset, count);
            return count;
        }
    }
}
