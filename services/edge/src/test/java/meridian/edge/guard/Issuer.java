package meridian.edge.guard;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Signs tokens with a key of its own. */
record Issuer(String id, KeyPair keys) {
    static Issuer rsa(String id) {
        return of(id, "RSA", null);
    }

    static Issuer curve(String id, String name) {
        return of(id, "EC", name);
    }

    static Issuer edwards(String id) {
        return of(id, "Ed25519", null);
    }

    private static Issuer of(String id, String kind, @Nullable String curve) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(kind);
            if (curve != null) {
                generator.initialize(new ECGenParameterSpec(curve));
            } else if (kind.equals("RSA")) {
                generator.initialize(2048);
            }
            return new Issuer(id, generator.generateKeyPair());
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    static String set(Issuer... issuers) {
        return "{\"keys\": ["
                + String.join(", ", Arrays.stream(issuers).map(Issuer::key).toList()) + "]}";
    }

    /** As a JWKS entry. */
    String key() {
        return "{\"kid\": \"" + id + "\", "
                + switch (keys.getPublic()) {
                    case RSAPublicKey key ->
                        "\"kty\": \"RSA\", \"n\": \"" + number(key.getModulus(), 256) + "\", \"e\": \"AQAB\"";
                    case ECPublicKey key -> curve(key);
                    case EdECPublicKey key ->
                        "\"kty\": \"OKP\", \"crv\": \"Ed25519\", \"x\": \""
                                + text(Arrays.copyOfRange(key.getEncoded(), 12, 44)) + "\"";
                    default -> throw new AssertionError("no other keys are made here");
                }
                + "}";
    }

    private static String curve(ECPublicKey key) {
        int bytes = key.getParams().getOrder().bitLength() / Byte.SIZE;
        return "\"kty\": \"EC\", \"crv\": \"P-" + bytes * Byte.SIZE + "\", \"x\": \""
                + number(key.getW().getAffineX(), bytes) + "\", \"y\": \""
                + number(key.getW().getAffineY(), bytes) + "\"";
    }

    private static String number(BigInteger number, int length) {
        byte[] padded = new byte[length];
        byte[] bytes = number.toByteArray();
        int sign = Math.max(0, bytes.length - length);
        System.arraycopy(bytes, sign, padded, length - bytes.length + sign, bytes.length - sign);
        return text(padded);
    }

    String token(String algorithm, String claims) {
        return token("{\"alg\": \"" + algorithm + "\", \"kid\": \"" + id + "\"}", algorithm, claims);
    }

    String token(String header, String algorithm, String claims) {
        String signed = text(header) + "." + text(claims);
        try {
            Signature signature = Signature.getInstance(
                    switch (algorithm) {
                        case "PS256" -> "RSASSA-PSS";
                        case "EdDSA" -> "Ed25519";
                        default ->
                            "SHA" + algorithm.substring(2)
                                    + (algorithm.startsWith("RS") ? "withRSA" : "withECDSAinP1363Format");
                    });
            if (algorithm.equals("PS256")) {
                signature.setParameter(new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
            }
            signature.initSign(keys.getPrivate());
            signature.update(signed.getBytes(StandardCharsets.US_ASCII));
            return signed + "." + text(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    static String text(String text) {
        return text(text.getBytes(StandardCharsets.UTF_8));
    }

    static String text(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
