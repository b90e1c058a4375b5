package meridian.time.nts;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** AES-SIV-CMAC-256 (RFC 5297): the MAC over all input is also the IV for encryption. Each uses half of the key. */
final class AesSiv {
    static final int KEY_BYTES = 32;
    static final int PROOF_BYTES = AesCmac.BYTES;

    private static final byte[] ZERO = new byte[PROOF_BYTES];

    /** Two bits of the IV are cleared in the counter, so that it does not carry there. */
    private static final int[] CLEARED_AT = {8, 12};

    private final byte[] macKey;
    private final byte[] hiding;

    AesSiv(byte[] key) {
        macKey = Arrays.copyOf(key, KEY_BYTES / 2);
        hiding = Arrays.copyOfRange(key, KEY_BYTES / 2, KEY_BYTES);
    }

    /** @param open the associated data, in parts */
    byte[] seal(byte[] secret, List<byte[]> open) {
        byte[] proof = proof(secret, open);
        byte[] sealed = Arrays.copyOf(proof, PROOF_BYTES + secret.length);
        System.arraycopy(hide(secret, proof), 0, sealed, PROOF_BYTES, secret.length);
        return sealed;
    }

    /** The plaintext; empty if authentication fails. */
    Optional<byte[]> open(byte[] sealed, List<byte[]> open) {
        if (sealed.length < PROOF_BYTES) {
            return Optional.empty();
        }
        byte[] proof = Arrays.copyOf(sealed, PROOF_BYTES);
        byte[] secret = hide(Arrays.copyOfRange(sealed, PROOF_BYTES, sealed.length), proof);
        return MessageDigest.isEqual(proof(secret, open), proof) ? Optional.of(secret) : Optional.empty();
    }

    private byte[] proof(byte[] secret, List<byte[]> open) {
        byte[] sum = AesCmac.mac(macKey, ZERO);
        for (byte[] part : open) {
            sum = mix(AesCmac.doubled(sum), AesCmac.mac(macKey, part), 0);
        }
        if (secret.length >= PROOF_BYTES) {
            return AesCmac.mac(macKey, mix(secret.clone(), sum, secret.length - PROOF_BYTES));
        }
        byte[] padded = Arrays.copyOf(secret, PROOF_BYTES);
        padded[secret.length] = (byte) 0x80;
        return AesCmac.mac(macKey, mix(padded, AesCmac.doubled(sum), 0));
    }

    private static byte[] mix(byte[] into, byte[] block, int at) {
        for (int i = 0; i < block.length; i++) {
            into[at + i] ^= block[i];
        }
        return into;
    }

    /** Encrypts or decrypts. */
    private byte[] hide(byte[] text, byte[] proof) {
        byte[] counter = proof.clone();
        for (int at : CLEARED_AT) {
            counter[at] &= 0x7f;
        }
        try {
            Cipher aes = Cipher.getInstance("AES/CTR/NoPadding");
            aes.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(hiding, "AES"), new IvParameterSpec(counter));
            return aes.doFinal(text);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has AES", e);
        }
    }
}
