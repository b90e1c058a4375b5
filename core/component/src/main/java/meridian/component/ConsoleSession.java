package meridian.component;

import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import meridian.base.Bytes;
import meridian.base.Randomness;
import meridian.server.AdminRequest;

/**
 * A login token as a browser keeps it: in two parts, each of which is useless without the other.
 *
 * <p>The cookie holds the encrypted token. Scripts cannot read it, but the browser sends it to every port of the host,
 * and whatever listens there can replace it. The key is in the console's local storage, which belongs to one port, and
 * the console sends it in a header. Nodes store neither part, so every node accepts the session.
 *
 * @param setCookie the value of the header {@code Set-Cookie}
 * @param key for the body of the same response
 */
public record ConsoleSession(String setCookie, String key) {
    /** The field of a login's response that has the key. */
    public static final String KEY_FIELD = "sessionKey";

    private static final String KEY_HEADER = "x-meridian-session";
    private static final String COOKIE = "meridian-console";
    private static final Pattern PORT = Pattern.compile(":(\\d{1,5})$");
    private static final int KEY_BYTES = 32;
    private static final int TAG_BYTES = 16;

    /** A key encrypts only one token, so the nonce can be constant. */
    private static final GCMParameterSpec NONCE = new GCMParameterSpec(TAG_BYTES * Byte.SIZE, new byte[12]);

    /** Splits a token for the browser that has sent the request. */
    public static ConsoleSession of(String token, AdminRequest request, Randomness randomness) {
        byte[] key = randomness.nextBytes(KEY_BYTES);
        try {
            byte[] encrypted =
                    cipher(Cipher.ENCRYPT_MODE, key).doFinal(Bytes.utf8(token).array());
            return new ConsoleSession(cookie(request, encode(encrypted)), encode(key));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the value of the header {@code Set-Cookie} that deletes the browser's cookie. */
    public static String deletion(AdminRequest request) {
        return cookie(request, "") + "; Max-Age=0";
    }

    /** Returns the token if the request has both parts of one session. */
    static Optional<String> tokenOf(AdminRequest request) {
        byte[] key = decode(request.header(KEY_HEADER).orElse(""));
        if (key.length != KEY_BYTES) {
            return Optional.empty();
        }
        // Other consoles and applications on the host may have added cookies, even with the same name.
        for (String cookie : request.header("cookie").orElse("").split(";", -1)) {
            if (cookie.strip().startsWith(COOKIE)) {
                Optional<String> token = decrypt(decode(cookie.substring(cookie.indexOf('=') + 1)), key);
                if (token.isPresent()) {
                    return token;
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> decrypt(byte[] encrypted, byte[] key) {
        if (encrypted.length <= TAG_BYTES) {
            return Optional.empty();
        }
        try {
            return Optional.of(Bytes.wrap(cipher(Cipher.DECRYPT_MODE, key).doFinal(encrypted))
                    .toUtf8());
        } catch (AEADBadTagException _) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Cipher cipher(int mode, byte[] key) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), NONCE);
        return cipher;
    }

    /** The name includes the port, so that a login at one node does not end that at another node of the host. */
    private static String cookie(AdminRequest request, String value) {
        Matcher port = PORT.matcher(request.header("host").orElse(""));
        String name = port.find() ? COOKIE + "-" + port.group(1) : COOKIE;
        return name + "=" + value + "; Path=/api; HttpOnly; SameSite=Strict" + (request.secure() ? "; Secure" : "");
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Returns no bytes for a malformed text. */
    private static byte[] decode(String text) {
        try {
            return Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException _) {
            return new byte[0];
        }
    }

    /** Omits both secrets. */
    @Override
    public String toString() {
        return "ConsoleSession";
    }
}
