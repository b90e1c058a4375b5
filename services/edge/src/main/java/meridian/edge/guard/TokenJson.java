package meridian.edge.guard;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.IOException;
import java.util.Base64;
import meridian.server.Json;

/** Strict JSON parser for tokens and keys; it rejects ambiguous input. */
final class TokenJson {
    private static final ObjectReader READER = Json.MAPPER
            .reader()
            .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private TokenJson() {}

    /** @throws IllegalArgumentException without quoting the content, which may be secret */
    static JsonNode parse(byte[] text, String what) {
        try {
            JsonNode node = READER.readTree(text);
            if (node.isObject()) {
                return node;
            }
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    what + " is not JSON, from line " + e.getLocation().getLineNr() + " on");
        } catch (IOException e) {
            throw new IllegalArgumentException(what + " is not JSON");
        }
        throw new IllegalArgumentException(what + " is not a JSON object");
    }

    /** Decodes base64url without padding (RFC 7515, 2). */
    static byte[] bytes(String text) {
        if (text.indexOf('=') >= 0) {
            throw new IllegalArgumentException("unexpected padding");
        }
        return Base64.getUrlDecoder().decode(text);
    }
}
