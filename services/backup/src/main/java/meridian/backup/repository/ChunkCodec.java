package meridian.backup.repository;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Mac;
import meridian.base.Bytes;
import meridian.base.Encryption;
import meridian.base.Hashes;

/** Names, compresses and encrypts chunks. For one thread. */
final class ChunkCodec {
    private static final int ID_BYTES = 16;
    private static final int LEVEL = 1;

    /** Zstandard needs at least 4 bytes for a block of 128 KiB. */
    private static final long RATIO_MAX = 32 << 10;

    private final Encryption encryption;
    private final Mac mac;

    ChunkCodec(Encryption encryption) {
        this.encryption = encryption;
        this.mac = Hashes.hmacSha256(encryption.derive("backup chunk ids"));
    }

    Bytes id(byte[] plaintext) {
        return Bytes.wrap(Arrays.copyOf(mac.doFinal(plaintext), ID_BYTES));
    }

    byte[] encode(byte[] plaintext) {
        return encryption.encrypt(Zstd.compress(plaintext, LEVEL));
    }

    /** Empty if it is damaged. */
    Optional<byte[]> decode(ChunkRef chunk, byte[] stored) {
        if (chunk.plainLength() > stored.length * RATIO_MAX) {
            return Optional.empty();
        }
        try {
            return Optional.of(Zstd.decompress(encryption.decrypt(stored), chunk.plainLength()))
                    .filter(plaintext -> id(plaintext).equals(chunk.id()));
        } catch (Encryption.InvalidRecord | ZstdException _) {
            return Optional.empty();
        }
    }
}
