package meridian.api;

import static meridian.server.Refusal.Code.INVALID;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.command.ApiCall;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import org.jspecify.annotations.Nullable;

/** Parses the JSON of requests, within limits, and names the field at fault. */
final class RequestBody {
    /** A tree takes far more memory than its text, in proportion to its tokens. */
    private static final int TOKENS_MAX = 50_000;

    private static final int BYTES_PER_TOKEN = 100;

    /** The text, the parser's buffer, and the strings of the tree and of the handler's record. */
    private static final int BYTES_PER_CHARACTER = 4;

    private static final ObjectReader JSON = Json.limitedReader(
                    StreamReadConstraints.builder().maxTokenCount(TOKENS_MAX).maxNestingDepth(40))
            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .with(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

    private RequestBody() {}

    /** Estimates the memory that a body of this size takes while it is handled. */
    static long memoryOf(int bytes) {
        return (long) BYTES_PER_CHARACTER * bytes + (long) BYTES_PER_TOKEN * Math.min(bytes, TOKENS_MAX);
    }

    /** An empty body stands for an empty object. */
    static ObjectNode parse(Bytes body) {
        try {
            if ((body.isEmpty() ? Json.object() : JSON.readTree(body.toUtf8())) instanceof ObjectNode object) {
                return object;
            }
            throw new Refusal(INVALID, "The body of the request is not a JSON object.");
        } catch (JsonProcessingException e) {
            throw new Refusal(
                    INVALID,
                    "The request cannot be read: "
                            + e.getOriginalMessage().replaceFirst("(?s) \\((start marker|bound as).*", ""),
                    e);
        }
    }

    /** @throws InvalidConfigException if a field is missing, unknown or of another type */
    static <Q> Q convert(ObjectNode fields, Class<Q> type) {
        check(fields, type, "");
        try {
            return Json.MAPPER.treeToValue(fields, type);
        } catch (MismatchedInputException e) {
            throw invalid(
                    e.getPath().stream()
                            .map(step ->
                                    Objects.requireNonNullElse(step.getFieldName(), Integer.toString(step.getIndex())))
                            .collect(Collectors.joining(".")),
                    "is not a value that the field can have");
        } catch (JsonProcessingException e) {
            throw invalid("", Objects.requireNonNullElse(e.getCause(), e).getMessage());
        }
    }

    private static void check(JsonNode value, Class<?> type, String path) {
        if (value.isNull() || value.isMissingNode()) {
            throw invalid(path, "is missing");
        }
        if (Collection.class.isAssignableFrom(type) || type == Map.class) {
            value.forEach(element -> check(element, element.isArray() ? List.class : Object.class, path));
        } else if (type.isRecord() && value.isObject()) {
            String prefix = path.isEmpty() ? "" : path + ".";
            List<String> known = Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getName)
                    .toList();
            value.fieldNames().forEachRemaining(name -> {
                if (!known.contains(name)) {
                    throw invalid(prefix + name, "no such field; known here: " + String.join(", ", known));
                }
            });
            for (RecordComponent field : type.getRecordComponents()) {
                if (!ApiCall.isOptional(field) || value.hasNonNull(field.getName())) {
                    check(value.path(field.getName()), field.getType(), prefix + field.getName());
                }
            }
        }
    }

    static InvalidConfigException invalid(String path, @Nullable String message) {
        return InvalidConfigException.at(0, path, String.valueOf(message));
    }
}
