package meridian.sql;

import static meridian.server.Refusal.Code.INVALID;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import meridian.base.Bytes;
import meridian.server.Json;
import meridian.server.Refusal;

/** An error in a query, which may have a position. */
public final class SqlError extends RuntimeException {
    private static final int MESSAGE_LENGTH_MAX = 1500;
    private static final int CONTEXT = 60;
    private static final String OUT_OF_MEMORY = "The query exceeded query.memory.";

    /** The driver reports the error of a Java function with its class and stack trace. */
    private static final String FROM_JAVA = "(?s)^[\\w.]+: (.*?)\n\tat .*";

    /** In bytes of UTF-8; negative if unknown. */
    private final int position;

    SqlError(String message, int position) {
        super(message.length() > MESSAGE_LENGTH_MAX ? message.substring(0, MESSAGE_LENGTH_MAX) + "…" : message);
        this.position = position;
    }

    /** @param at a node of the syntax tree */
    SqlError(String message, JsonNode at) {
        this(message, at.path("query_location").asInt(-1));
    }

    static SqlError of(SQLException error) {
        String text = String.valueOf(error.getMessage());
        try {
            JsonNode json = Json.read(text.substring(Math.max(0, text.indexOf("{\"exception_type\""))));
            String type = json.path("exception_type").asText();
            return type.equals("Out of Memory")
                    ? new SqlError(OUT_OF_MEMORY, -1)
                    : new SqlError(
                            type + " error: "
                                    + json.path("exception_message")
                                            .asText(text)
                                            .replaceFirst(FROM_JAVA, "$1")
                                            .strip(),
                            json.path("position").asInt(-1));
        } catch (JsonProcessingException _) {
            return new SqlError(text, -1);
        }
    }

    public boolean isOutOfMemory() {
        return OUT_OF_MEMORY.equals(getMessage());
    }

    /** With the line of the query, and a caret below it. */
    Refusal in(String sql) {
        byte[] bytes = Bytes.utf8(sql).array();
        if (position < 0 || position > bytes.length) {
            return new Refusal(INVALID, String.valueOf(getMessage()));
        }
        String before = new String(bytes, 0, position, StandardCharsets.UTF_8);
        int start = before.lastIndexOf('\n') + 1;
        int column = before.length() - start;
        String line = sql.substring(start).lines().findFirst().orElse("").replace('\t', ' ');
        int from = Math.clamp(column - CONTEXT, 0, line.length());
        return new Refusal(
                INVALID,
                "%s\nLine %d, column %d:\n  %s\n  %s^"
                        .formatted(
                                getMessage(),
                                before.chars().filter(c -> c == '\n').count() + 1,
                                column + 1,
                                line.substring(from, Math.min(line.length(), column + CONTEXT)),
                                " ".repeat(column - from)));
    }
}
