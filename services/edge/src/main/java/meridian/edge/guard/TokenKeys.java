package meridian.edge.guard;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.RSAKey;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys that tokens may be signed with, read from a key set (JWKS, RFC 7517). */
final class TokenKeys {
    /** Accepted signature algorithms (RFC 7518, RFC 8037). */
    static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.EdDSA,
            JWSAlgorithm.Ed25519,
            JWSAlgorithm.HS256);

    private static final Logger LOG = LoggerFactory.getLogger(TokenKeys.class);
    private static final int RSA_BITS_MIN = 2048;

    private final List<TokenKey> keys;

    private TokenKeys(List<TokenKey> keys) {
        this.keys = List.copyOf(keys);
    }

    private record TokenKey(JWK key, JWSVerifier verifier) {
        boolean fits(JWSHeader header) {
            return (header.getKeyID() == null || header.getKeyID().equals(key.getKeyID()))
                    && (key.getAlgorithm() == null || key.getAlgorithm().equals(header.getAlgorithm()))
                    && verifier.supportedJWSAlgorithms().contains(header.getAlgorithm());
        }

        boolean verifies(Token token) {
            try {
                return token.signed().verify(verifier);
            } catch (JOSEException | IllegalStateException _) {
                // A malformed signature is invalid.
                return false;
            }
        }

        /** Never includes the key. */
        @Override
        public String toString() {
            return key.getKeyType() + " " + key.getKeyID();
        }
    }

    /**
     * Skips keys for other purposes and unsupported ones: a set may be shared with other consumers. The tree of a set can
     * be many times its size, so only one is parsed at a time.
     */
    static synchronized TokenKeys parse(byte[] set) {
        List<TokenKey> keys = new ArrayList<>();
        JsonNode all = TokenJson.parse(set, "the key set").path("keys");
        if (!all.isArray()) {
            throw new IllegalArgumentException("the key set has no list named keys");
        }
        for (JsonNode each : all) {
            try {
                JWK key = JWK.parse(each.toString());
                if (isForSignatures(key)) {
                    keys.add(new TokenKey(key, verifier(key)));
                }
            } catch (JOSEException | ParseException | IllegalArgumentException e) {
                LOG.warn(
                        "The key '{}' for tokens cannot be used: {}",
                        each.path("kid").asText(),
                        e.getMessage());
            }
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("the key set has no key that tokens could be signed with");
        }
        return new TokenKeys(keys);
    }

    private static boolean isForSignatures(JWK key) {
        return (key.getKeyUse() == null || key.getKeyUse().equals(KeyUse.SIGNATURE))
                && (key.getKeyOperations() == null || key.getKeyOperations().contains(KeyOperation.VERIFY));
    }

    private static JWSVerifier verifier(JWK key) throws JOSEException {
        if (key instanceof RSAKey && key.size() < RSA_BITS_MIN) {
            throw new JOSEException("it has " + key.size() + " bits, and less than " + RSA_BITS_MIN + " can be broken");
        }
        return switch (key) {
            case RSAKey rsa -> new RSASSAVerifier(rsa);
            case ECKey curve -> new ECDSAVerifier(curve);
            case OctetSequenceKey secret -> new MACVerifier(secret);
            case OctetKeyPair pair -> new Ed25519Verifier(pair);
            default -> throw new JOSEException("keys of the kind " + key.getKeyType() + " are not known here");
        };
    }

    /** Empty if no key matches the token. */
    Optional<Boolean> verify(Token token) {
        List<TokenKey> fitting = keys.stream()
                .filter(key -> key.fits(token.signed().getHeader()))
                .toList();
        return fitting.isEmpty()
                ? Optional.empty()
                : Optional.of(fitting.stream().anyMatch(key -> key.verifies(token)));
    }
}
