package meridian.base;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;

/**
 * Encrypts records with the JDK's AES-256-GCM. Thread-safe.
 *
 * <p>With random nonces one key could encrypt only 2<sup>32</sup> records. So each writer derives a subkey from a random salt (HKDF,
 * RFC 5869) and counts its nonces (NIST SP 800-38D, 8.2.1). A record is the salt, the counter, the ciphertext and the tag.
 */
public final class Encryption {
    /** Returns every record unchanged. */
    public static final Encryption NONE = new Encryption(new byte[0], Machine.randomness());

    public static final int KEY_BYTES = 32;
    private static final int SALT_BYTES = 12;
    private static final int HEADER_BYTES = SALT_BYTES + Integer.BYTES;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    /** How much longer an encrypted record is. */
    public static final int OVERHEAD = HEADER_BYTES + TAG_BYTES;

    private static final int RECORDS_PER_SUBKEY = 1 << 24;
    private static final int SUBKEYS_CACHED = 1024;
    private static final byte[] NO_CONTEXT = {};

    // Two, because a cipher expands its key again whenever the key changes.
    private static final ThreadLocal<Cipher> ENCRYPTING = ThreadLocal.withInitial(Encryption::newCipher);
    private static final ThreadLocal<Cipher> DECRYPTING = ThreadLocal.withInitial(Encryption::newCipher);

    private final byte[] key;
    private final Randomness randomness;
    private final Map<Bytes, SecretKey> subkeys = new ConcurrentHashMap<>();
    private Bytes salt = Bytes.EMPTY;
    private int counter = RECORDS_PER_SUBKEY;

    /** A record is damaged, or was encrypted with another key or context. */
    public static final class InvalidRecord extends RuntimeException {
        InvalidRecord() {
            super("the data is damaged, or was encrypted with another key");
        }
    }

    private Encryption(byte[] key, Randomness randomness) {
        this.key = key;
        this.randomness = randomness;
    }

    public static Encryption with(byte[] key, Randomness randomness) {
        if (key.length != KEY_BYTES) {
            throw new IllegalArgumentException("an encryption key must have 256 bits");
        }
        return new Encryption(key.clone(), randomness);
    }

    public boolean isEnabled() {
        return key.length > 0;
    }

    /** Identifies the key without revealing it; empty for {@link #NONE}. */
    public String keyId() {
        return isEnabled() ? HexFormat.of().formatHex(derive("key id"), 0, Long.BYTES) : "";
    }

    /** An independent key for another use. That of {@link #NONE} is not secret. */
    public byte[] derive(String purpose) {
        return isEnabled() ? derive(Bytes.EMPTY, purpose).getEncoded() : new byte[KEY_BYTES];
    }

    private SecretKey derive(Bytes withSalt, String purpose) {
        try {
            return KDF.getInstance("HKDF-SHA256")
                    .deriveKey(
                            "AES",
                            HKDFParameterSpec.ofExtract()
                                    .addIKM(key)
                                    .addSalt(withSalt.array())
                                    .thenExpand(Bytes.utf8(purpose).array(), KEY_BYTES));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HKDF", e);
        }
    }

    public byte[] encrypt(byte[] plaintext) {
        return encrypt(plaintext, NO_CONTEXT);
    }

    /** @param context is authenticated but not stored, such as the record's position */
    public byte[] encrypt(byte[] plaintext, byte[] context) {
        if (!isEnabled()) {
            return plaintext;
        }
        byte[] record = new byte[plaintext.length + OVERHEAD];
        encrypt(plaintext, plaintext.length, context, record, 0);
        return record;
    }

    /** Encrypts the first {@code length} bytes into a buffer. Not for {@link #NONE}. */
    public void encrypt(byte[] plaintext, int length, byte[] context, byte[] into, int offset) {
        writeHeader(into, offset);
        try {
            init(ENCRYPTING.get(), Cipher.ENCRYPT_MODE, into, offset, context)
                    .doFinal(plaintext, 0, length, into, offset + HEADER_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Failed to encrypt", e);
        }
    }

    private synchronized void writeHeader(byte[] into, int offset) {
        if (counter == RECORDS_PER_SUBKEY) {
            salt = Bytes.wrap(randomness.nextBytes(SALT_BYTES));
            counter = 0;
        }
        ByteBuffer.wrap(into, offset, HEADER_BYTES).put(salt.array()).putInt(counter++);
    }

    public byte[] decrypt(byte[] record) {
        return decrypt(record, NO_CONTEXT);
    }

    /** @throws InvalidRecord unless this key encrypted it with this context */
    public byte[] decrypt(byte[] record, byte[] context) {
        return isEnabled() ? decrypt(record, 0, record.length, context) : record;
    }

    /** Decrypts a record within a buffer. Not for {@link #NONE}. */
    public byte[] decrypt(byte[] from, int offset, int length, byte[] context) {
        if (length < OVERHEAD) {
            throw new InvalidRecord();
        }
        try {
            return init(DECRYPTING.get(), Cipher.DECRYPT_MODE, from, offset, context)
                    .doFinal(from, offset + HEADER_BYTES, length - HEADER_BYTES);
        } catch (GeneralSecurityException _) {
            throw new InvalidRecord();
        }
    }

    /** The nonce is the end of the header, which includes the counter. */
    private Cipher init(Cipher cipher, int mode, byte[] record, int offset, byte[] context)
            throws GeneralSecurityException {
        Invariant.check(isEnabled(), "there is no key");
        if (subkeys.size() > SUBKEYS_CACHED) {
            subkeys.clear();
        }
        SecretKey subkey = subkeys.computeIfAbsent(
                Bytes.wrap(Arrays.copyOfRange(record, offset, offset + SALT_BYTES)), each -> derive(each, "records"));
        cipher.init(
                mode,
                subkey,
                new GCMParameterSpec(TAG_BYTES * Byte.SIZE, record, offset + HEADER_BYTES - NONCE_BYTES, NONCE_BYTES));
        cipher.updateAAD(context);
        return cipher;
    }

    private static Cipher newCipher() {
        try {
            return Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM", e);
        }
    }
}
