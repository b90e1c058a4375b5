package meridian.edge.guard;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JWSObject;
import java.text.ParseException;
import java.util.regex.Pattern;

/** A parsed JWS (RFC 7515, 7.1). Its content is untrusted until the signature is verified. */
record Token(JWSObject signed) {
    /** Decoders skip other characters, so that two parsers could see different tokens. */
    private static final Pattern FORM = Pattern.compile("[\\w-]+\\.[\\w-]+\\.[\\w-]*");

    /** @throws IllegalArgumentException if it is malformed or requires an unsupported extension */
    static Token parse(String text) {
        if (!FORM.matcher(text).matches()) {
            throw new IllegalArgumentException("it is not a signed token");
        }
        JsonNode header = TokenJson.parse(TokenJson.bytes(text.substring(0, text.indexOf('.'))), "the header");
        if (header.has("crit")) {
            throw new IllegalArgumentException("the header requires an unsupported extension");
        }
        try {
            JWSObject signed = JWSObject.parse(text);
            if (!TokenKeys.ALGORITHMS.contains(signed.getHeader().getAlgorithm())) {
                throw new IllegalArgumentException("the algorithm is not accepted");
            }
            return new Token(signed);
        } catch (ParseException e) {
            throw new IllegalArgumentException("it is not a signed token", e);
        }
    }

    JsonNode claims() {
        return TokenJson.parse(signed.getPayload().toBytes(), "the token's payload");
    }
}
