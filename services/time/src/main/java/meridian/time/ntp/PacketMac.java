package meridian.time.ntp;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/** The MAC after the NTP header: a key id and a digest. */
final class PacketMac {
    /** The maximum size. */
    static final int BYTES_MAX = Integer.BYTES + 64;

    /**
     * From version 4 on a longer digest is truncated to this, so that it is not mistaken for an extension field (RFC
     * 7822).
     */
    private static final int SHORTENED = 20;

    private static final int VERSION_THAT_SHORTENS = 4;
    private static final Set<Integer> PROOFS = Set.of(16, SHORTENED, 32, 48, 64);

    private final int keyId;
    private final byte[] proof;

    private PacketMac(int keyId, byte[] proof) {
        this.keyId = keyId;
        this.proof = proof;
    }

    /** A packet of our version with its MAC appended. */
    static byte[] seal(byte[] header, SharedKey key) {
        return seal(header, key, SHORTENED);
    }

    private static byte[] seal(byte[] header, SharedKey key, int lengthMax) {
        byte[] proof = key.proof(header);
        int length = Math.min(proof.length, lengthMax);
        return ByteBuffer.allocate(header.length + Integer.BYTES + length)
                .put(header)
                .putInt(key.id())
                .put(proof, 0, length)
                .array();
    }

    /** Reads the MAC after the header, at the buffer's position. Anything else is ignored. */
    static Optional<PacketMac> read(ByteBuffer packet, int version) {
        int length = packet.remaining() - Integer.BYTES;
        if (!PROOFS.contains(length) || (length > SHORTENED && version >= VERSION_THAT_SHORTENS)) {
            return Optional.empty();
        }
        int keyId = packet.getInt();
        byte[] proof = new byte[length];
        packet.get(proof);
        return Optional.of(new PacketMac(keyId, proof));
    }

    int keyId() {
        return keyId;
    }

    /** Whether it matches this header and key. Compares in constant time. */
    boolean isOf(byte[] header, SharedKey key) {
        byte[] whole = key.proof(header);
        boolean isWhole = proof.length == whole.length || proof.length == SHORTENED;
        return keyId == key.id() && isWhole && MessageDigest.isEqual(Arrays.copyOf(whole, proof.length), proof);
    }

    /** Authenticates the response in the same way as the request. */
    byte[] respond(byte[] header, SharedKey key) {
        return seal(header, key, proof.length);
    }
}
