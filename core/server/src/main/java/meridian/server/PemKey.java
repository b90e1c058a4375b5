package meridian.server;

import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Bytes;

/** Private keys in files, in the three forms that OpenSSL writes. Java by itself reads the first only. */
final class PemKey {
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN ((?:[A-Z]+ )?)PRIVATE KEY-----([^-]+)-----END [A-Z ]*PRIVATE KEY-----");
    private static final byte[] VERSION = {0x02, 0x01, 0x00};
    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 0x04;
    private static final int LONG_LENGTH = 0x80;

    private PemKey() {}

    /** The key as PKCS#8. */
    static byte[] read(Bytes pem, PublicKey publicKey) throws GeneralSecurityException {
        Matcher matcher = KEY.matcher(pem.toUtf8());
        if (!matcher.find()) {
            throw new GeneralSecurityException(
                    "there is no private key in the file; expected -----BEGIN PRIVATE KEY-----");
        }
        byte[] content = decode(matcher.group(2));
        return switch (matcher.group(1)) {
            case "" -> content;
            case "RSA ", "EC " -> wrap(content, publicKey);
            default ->
                throw new GeneralSecurityException(
                        "the key is " + matcher.group(1).strip()
                                + ": write it without a password, as by 'openssl pkey -in OLD -out NEW'");
        };
    }

    private static byte[] decode(String text) throws GeneralSecurityException {
        try {
            return Base64.getMimeDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException(
                    "the key cannot be decoded; one with a password has to be written without it", e);
        }
    }

    /** The older forms lack the name of the algorithm (RFC 5208, section 5), which the public key has in front. */
    private static byte[] wrap(byte[] key, PublicKey publicKey) {
        byte[] known = publicKey.getEncoded();
        int algorithm = 2 + lengthBytes(known, 1);
        int algorithmLength = 2 + known[algorithm + 1];
        ByteArrayOutputStream inner = new ByteArrayOutputStream();
        inner.writeBytes(VERSION);
        inner.write(known, algorithm, algorithmLength);
        append(inner, OCTETS, key);
        ByteArrayOutputStream outer = new ByteArrayOutputStream();
        append(outer, SEQUENCE, inner.toByteArray());
        return outer.toByteArray();
    }

    /** The number of bytes after the first byte of a length. */
    private static int lengthBytes(byte[] encoded, int at) {
        int first = encoded[at] & 0xff;
        return first < LONG_LENGTH ? 0 : first - LONG_LENGTH;
    }

    private static void append(ByteArrayOutputStream out, int tag, byte[] content) {
        out.write(tag);
        if (content.length < LONG_LENGTH) {
            out.write(content.length);
        } else {
            out.write(LONG_LENGTH + 2);
            out.write(content.length >>> Byte.SIZE);
            out.write(content.length);
        }
        out.writeBytes(content);
    }
}
