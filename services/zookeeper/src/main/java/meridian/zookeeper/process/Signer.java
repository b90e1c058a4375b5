package meridian.zookeeper.process;

import java.util.Arrays;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.base.Machine;

/** HMAC with the ensemble's secret. */
record Signer(String secret) {
    static final int BYTES = 16;

    byte[] sign(String message) {
        return Arrays.copyOf(
                Hashes.hmacSha256(Bytes.utf8(secret).array())
                        .doFinal(Bytes.utf8(message).array()),
                BYTES);
    }

    static String nonce() {
        return "%016x%016x"
                .formatted(Machine.randomness().nextLong(), Machine.randomness().nextLong());
    }
}
