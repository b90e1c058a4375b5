package meridian.server;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Bytes;
import org.jspecify.annotations.Nullable;

/** Meridian's mapping between records and JSON. Unknown fields are ignored, so that a newer version can add some. */
public final class Json {
    /** Reads a missing field as zero or null, which suits requests. For stored values use {@link #decode}. It must not be reconfigured. */
    public static final ObjectMapper MAPPER = mapper(false);

    private static final ObjectMapper STRICT = mapper(true);

    /** The attribute of a writer whose output all nodes store. */
    private static final String SHARED = "shared";

    private Json() {}

    private static ObjectMapper mapper(boolean requiresFields) {
        return new ObjectMapper()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .setVisibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
                .setAnnotationIntrospector(new RecordRules(requiresFields))
                .registerModule(new SimpleModule()
                        .addSerializer(Bytes.class, new BytesSerializer())
                        .addDeserializer(Bytes.class, new BytesDeserializer())
                        .addSerializer(ApplicationText.class, new TextSerializer())
                        .addDeserializer(ApplicationText.class, new TextDeserializer()));
    }

    /** Returns a reader of trees for input from clients, whose size or depth must be limited. */
    public static ObjectReader limitedReader(StreamReadConstraints.Builder limits) {
        return MAPPER.reader()
                .with(JsonFactory.builder()
                        .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                        .streamReadConstraints(limits.build())
                        .build());
    }

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    public static ArrayNode array() {
        return MAPPER.createArrayNode();
    }

    public static JsonNode tree(Object value) {
        return MAPPER.valueToTree(value);
    }

    public static JsonNode read(String text) throws JsonProcessingException {
        return MAPPER.readTree(text);
    }

    public static JsonNode read(byte[] bytes) throws IOException {
        return MAPPER.readTree(bytes);
    }

    public static byte[] encode(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Encodes a value that nodes in any region may store. It fails if the value has an {@link ApplicationText}. */
    public static byte[] encodeShared(Object value) {
        try {
            return MAPPER.writer().withAttribute(SHARED, true).writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Reads a value that was stored, or sent by another node. Each such type needs a sample in {@code StoredFormatsTest}.
     *
     * @throws UncheckedIOException if a record lacks a field that is not {@link Nullable}
     */
    public static <T> T decode(byte[] bytes, Class<T> type) {
        try {
            return STRICT.readValue(bytes, type);
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to read a " + type.getSimpleName() + ": " + e.getMessage(), e);
        }
    }

    private static final class RecordRules extends JacksonAnnotationIntrospector {
        private final boolean requiresFields;

        RecordRules(boolean requiresFields) {
            this.requiresFields = requiresFields;
        }

        /** A sealed interface with {@code @JsonTypeInfo} need not list its subtypes a second time. */
        @Override
        public List<NamedType> findSubtypes(Annotated type) {
            return type.getRawType().isSealed()
                    ? Stream.of(type.getRawType().getPermittedSubclasses())
                            .map(NamedType::new)
                            .toList()
                    : List.of();
        }

        @Override
        public @Nullable Boolean hasRequiredMarker(AnnotatedMember member) {
            if (requiresFields
                    && member instanceof AnnotatedParameter field
                    && field.getDeclaringClass().isRecord()) {
                return !field.getDeclaringClass()
                        .getRecordComponents()[field.getIndex()]
                        .getAnnotatedType()
                        .isAnnotationPresent(Nullable.class);
            }
            return null;
        }
    }

    private static final class TextSerializer extends JsonSerializer<ApplicationText> {
        @Override
        public void serialize(ApplicationText value, JsonGenerator json, SerializerProvider provider)
                throws IOException {
            if (provider.getAttribute(SHARED) != null) {
                throw new IOException("The text of an application must not be stored on all nodes.");
            }
            json.writeString(value.reveal());
        }
    }

    private static final class TextDeserializer extends JsonDeserializer<ApplicationText> {
        @Override
        public ApplicationText deserialize(JsonParser json, DeserializationContext context) throws IOException {
            return ApplicationText.of(context.readValue(json, String.class));
        }
    }

    private static final class BytesSerializer extends JsonSerializer<Bytes> {
        @Override
        public void serialize(Bytes value, JsonGenerator json, SerializerProvider provider) throws IOException {
            json.writeBinary(value.array());
        }
    }

    private static final class BytesDeserializer extends JsonDeserializer<Bytes> {
        @Override
        public Bytes deserialize(JsonParser json, DeserializationContext context) throws IOException {
            return Bytes.wrap(json.getBinaryValue());
        }
    }
}
