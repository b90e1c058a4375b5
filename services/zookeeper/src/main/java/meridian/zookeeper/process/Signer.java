package meridian.zookeeper.process;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import meridian.base.Bytes;
import meridian.base.Machine;

/** HMAC with the ensemble's secret. */
record Signer(String secret) {
    static final int BYTES = 16;

    private static final String ALGORITHM = "HmacSHA256";

    byte[] sign(String message) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(Bytes.utf8(secret).array(), ALGORITHM));
            return Arrays.copyOf(mac.doFinal(Bytes.utf8(message).array()), BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }

    static String nonce() {
        return "%016x%016x"
                .formatted(Machine.randomness().nextLong(), Machine.randomness().nextLong());
    }
}
