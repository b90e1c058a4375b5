package meridian.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.ResponseHeader;
import java.util.Base64;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.server.Json;

/** How keys, values and headers are shown. */
public final class Text {
    /** Control characters and bidirectional overrides. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\u2028\\u2029]");

    /** The other wide blocks of Unicode's Annex 11: Hangul, kana, and the punctuation and full-width forms that go with them. */
    private static final Pattern WIDE = Pattern.compile(
            "[\\u1100-\\u115f\\u2e80-\\u303e\\u3041-\\u33ff\\uac00-\\ud7a3\\ufe30-\\ufe6f\\uff01-\\uff60\\uffe0-\\uffe6]");

    private Text() {}

    /**
     * Prevents terminal escape injection from untrusted names, keys and reasons, including C1 controls (ECMA-48, 5.3).
     */
    public static String printable(String text) {
        return UNPRINTABLE.matcher(text).replaceAll("?");
    }

    /** As above, but keeps line breaks. */
    public static String printableLines(String text) {
        return text.lines().map(Text::printable).collect(Collectors.joining("\n"));
    }

    /** Returns the number of columns that a terminal gives to a text. Chinese, Japanese and Korean characters take two, as do emoji. */
    public static int width(String text) {
        return text.codePoints().map(Text::columns).sum();
    }

    private static int columns(int character) {
        int type = Character.getType(character);
        if (type == Character.NON_SPACING_MARK || type == Character.ENCLOSING_MARK) {
            return 0;
        }
        boolean isWide = Character.isIdeographic(character)
                || Character.isEmojiPresentation(character)
                || WIDE.matcher(Character.toString(character)).matches();
        return isWide ? 2 : 1;
    }

    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public static ObjectNode json(ResponseHeader header) {
        return Json.object()
                .put("clusterId", Long.toUnsignedString(header.getClusterId()))
                .put("memberId", Long.toUnsignedString(header.getMemberId()))
                .put("revision", header.getRevision())
                .put("term", header.getRaftTerm());
    }

    public static ObjectNode json(KeyValue pair) {
        ObjectNode json = Json.object();
        put(json, "key", pair.getKey());
        put(json, "value", pair.getValue());
        return json.put("createRevision", pair.getCreateRevision())
                .put("modRevision", pair.getModRevision())
                .put("version", pair.getVersion())
                .put("lease", pair.getLease());
    }

    /** As text if it is text, otherwise in Base64 under another field name. */
    private static void put(ObjectNode json, String name, ByteString bytes) {
        if (bytes.isValidUtf8()) {
            json.put(name, bytes.toStringUtf8());
        } else {
            json.put(name + "Base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
        }
    }

    /** Joins the lines of a text, such as a query, for a cell of a table. */
    public static String oneLine(String text) {
        return text.strip().replaceAll("\\s+", " ");
    }
}
