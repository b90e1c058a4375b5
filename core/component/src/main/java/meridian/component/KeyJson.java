package meridian.component;

import static meridian.server.Refusal.Code.INVALID;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.server.AdminRequest;
import meridian.server.Refusal;

/** Keys and values in JSON: as text if they are text, otherwise in Base64, marked by an additional field. */
public final class KeyJson {
    private static final int PREVIEW_LENGTH = 160;
    private static final int PREVIEW_BYTES = 24;
    private static final String IS_TEXT = "keyText";

    private KeyJson() {}

    public static Optional<String> text(Bytes bytes) {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes.array()))
                    .toString());
        } catch (CharacterCodingException _) {
            return Optional.empty();
        }
    }

    public static ObjectNode putKey(ObjectNode json, Bytes key) {
        return text(key)
                .map(text -> json.put("key", text))
                .orElseGet(() -> json.put("key", base64(key)).put(IS_TEXT, false));
    }

    public static ObjectNode putValue(ObjectNode json, Bytes value) {
        Optional<String> text = text(value);
        return json.put("value", text.orElseGet(() -> base64(value))).put("text", text.isPresent());
    }

    private static String base64(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.array());
    }

    /** The beginning, on one line. */
    public static String preview(Bytes value) {
        Bytes begin =
                value.length() <= PREVIEW_LENGTH ? value : Bytes.wrap(Arrays.copyOf(value.array(), PREVIEW_LENGTH));
        // It may end within a character.
        String text = begin.toUtf8().replaceFirst("\ufffd$", "");
        return text.contains("\ufffd") || text.indexOf('\0') >= 0
                ? "0x" + HexFormat.of().formatHex(begin.array(), 0, Math.min(PREVIEW_BYTES, begin.length()))
                : text.replaceAll("\\s+", " ");
    }

    public static Bytes key(AdminRequest question) {
        String key = question.parameter("key").orElse("");
        return require(bytes(key, question.parameter(IS_TEXT).orElse("true")));
    }

    public static Bytes key(JsonNode json) {
        return require(bytes(json.path("key").asText(), json.path(IS_TEXT).asText("true")));
    }

    private static Bytes require(Bytes key) {
        if (key.isEmpty()) {
            throw new Refusal(INVALID, "A key is required.");
        }
        return key;
    }

    public static Bytes value(JsonNode json) {
        return bytes(json.path("value").asText(), json.path("text").asText("true"));
    }

    private static Bytes bytes(String text, String isText) {
        return isText.equals("false")
                ? Bytes.wrap(
                        Refusal.unlessValid("Base64", () -> Base64.getDecoder().decode(text)))
                : Bytes.utf8(text);
    }

    /** An opaque pagination cursor. */
    public static String cursor(Bytes place) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(place.array());
    }

    public static Optional<Bytes> after(AdminRequest question) {
        return question.parameter("after")
                .filter(text -> !text.isEmpty())
                .map(text -> Bytes.wrap(Refusal.unlessValid(
                        "cursor", () -> Base64.getUrlDecoder().decode(text))));
    }

    public static int limit(AdminRequest question) {
        String limit =
                question.parameter("limit").filter(text -> !text.isEmpty()).orElse("50");
        if (!limit.matches("\\d{1,6}")) {
            throw new Refusal(INVALID, "limit is '" + limit + "': give a number from 1 to 500.");
        }
        return Math.clamp(Integer.parseInt(limit), 1, 500);
    }
}
