package meridian.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import meridian.component.HttpException;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;

/** JSON trees, as pages and nodes send them. */
public final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    public static ArrayNode array() {
        return JsonNodeFactory.instance.arrayNode();
    }

    /** Parses the request body. */
    public static JsonNode read(AdminRequest question) {
        try {
            return read(question.body().array());
        } catch (IOException _) {
            throw new HttpException(AdminResponse.BAD_REQUEST, "The request body is not JSON.");
        }
    }

    public static JsonNode read(byte[] bytes) throws IOException {
        return bytes.length == 0 ? object() : MAPPER.readTree(bytes);
    }

    public static byte[] write(JsonNode json) {
        try {
            return MAPPER.writeValueAsBytes(json);
        } catch (IOException e) {
            throw new IllegalStateException("a tree always has a JSON form", e);
        }
    }
}
