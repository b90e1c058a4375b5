package meridian.net;

import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.base.Randomness;

/** The cluster's shared secret. It is never sent: each side proves possession by challenge-response. */
final class ClusterSecret {
    static final int NONCE_BYTES = 16;
    private static final String ALGORITHM = "HmacSHA256";
    private static final int MESSAGE_BYTES = 512;

    private final SecretKeySpec key;

    ClusterSecret(Bytes secret) {
        this.key = new SecretKeySpec(secret.array(), ALGORITHM);
    }

    /** The proving side. One side's proof cannot be replayed by the other. */
    enum Side {
        DIALLED,
        ACCEPTED
    }

    static byte[] nonce(Randomness randomness) {
        return new ByteWriter(NONCE_BYTES)
                .u64(randomness.nextLong())
                .u64(randomness.nextLong())
                .toArray();
    }

    /**
     * @param hello the connection's hello, which binds the proof to it
     * @param accepted the acceptor's nonce
     * @param dialled the dialer's nonce
     */
    byte[] proof(Side side, Hello hello, byte[] accepted, byte[] dialled) {
        byte[] head = new ByteWriter(MESSAGE_BYTES)
                .text(side.name())
                .text(hello.cluster())
                .text(hello.node().name())
                .text(hello.to().name())
                .u64(hello.incarnation())
                .u64(hello.latestDial())
                .toArray();
        Mac mac = Hashes.hmac(key);
        mac.update(head);
        mac.update(accepted);
        return mac.doFinal(dialled);
    }

    boolean isProof(byte[] given, Side side, Hello hello, byte[] accepted, byte[] dialled) {
        return MessageDigest.isEqual(given, proof(side, hello, accepted, dialled));
    }
}
