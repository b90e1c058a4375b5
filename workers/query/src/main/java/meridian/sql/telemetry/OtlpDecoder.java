package meridian.sql.telemetry;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import meridian.server.Json;
import meridian.telemetry.api.Payload;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one payload within limits. Protobuf's own JSON parser would not do: OTLP writes ids in hexadecimal, and that parser has no limit.
 */
final class OtlpDecoder {
    static final int BYTES_MAX = 16 << 20;

    /** Two bytes of input can become an object of a hundred. */
    static final int VALUES_MAX = 1_000_000;

    private static final int DEPTH_MAX = 40;

    private final CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();
    private final CharBuffer decoded = CharBuffer.allocate(1024);
    private int values;

    /** The payload exceeds a limit. */
    static final class TooLarge extends IOException {}

    private OtlpDecoder() {}

    /** Fills the builder, and returns it. */
    static <B extends Message.Builder> B decode(Payload payload, B builder) throws IOException {
        byte[] bytes = payload.body().array();
        if (payload.isGzipped()) {
            try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
                bytes = in.readNBytes(BYTES_MAX + 1);
            }
        }
        if (bytes.length > BYTES_MAX) {
            throw new TooLarge();
        }
        if (payload.isJson()) {
            // The reader replaces what is not UTF-8, whereas the parser would refuse it.
            try (JsonParser json = Json.MAPPER.createParser(
                    new InputStreamReader(new ByteArrayInputStream(bytes), StandardCharsets.UTF_8))) {
                json.nextToken();
                new OtlpDecoder().readObject(json, builder, 0);
            } catch (IllegalArgumentException e) {
                throw new IOException(e);
            }
        } else {
            byte[] valid = payload.isGzipped() ? bytes : bytes.clone();
            new OtlpDecoder()
                    .checkFields(CodedInputStream.newInstance(valid), valid, builder.getDescriptorForType(), 0);
            builder.mergeFrom(valid);
        }
        return builder;
    }

    private void count(int more, int depth) throws TooLarge {
        values += more;
        if (values > VALUES_MAX || depth > DEPTH_MAX) {
            throw new TooLarge();
        }
    }

    /** Counts the values, and repairs the strings among the bytes. */
    private void checkFields(CodedInputStream in, byte[] bytes, Descriptor type, int depth) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int start = in.getTotalBytesRead();
            count(1, depth);
            if (field != null
                    && field.getType() == FieldDescriptor.Type.MESSAGE
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int outer = in.pushLimit(in.readRawVarint32());
                checkFields(in, bytes, field.getMessageType(), depth + 1);
                in.popLimit(outer);
            } else if (field != null
                    && field.getType() == FieldDescriptor.Type.STRING
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int length = in.readRawVarint32();
                in.skipRawBytes(length);
                repair(bytes, in.getTotalBytesRead() - length, length);
            } else if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP || !in.skipField(tag)) {
                throw new IOException("OTLP has no groups");
            } else if (field == null || field.isPackable()) {
                // An unknown field is kept in several objects, and each byte of a packed one may be a number.
                count(4 + (in.getTotalBytesRead() - start) / Long.BYTES, depth);
            }
        }
    }

    /** Replaces each byte that is not UTF-8 with a question mark. Protobuf would refuse the whole request for one. */
    private void repair(byte[] bytes, int offset, int length) {
        ByteBuffer text = ByteBuffer.wrap(bytes, offset, length);
        utf8.reset();
        while (text.hasRemaining()) {
            if (utf8.decode(text, decoded.clear(), true).isError()) {
                text.put(text.position(), (byte) '?');
            }
        }
    }

    private void readObject(JsonParser json, Message.Builder builder, int depth) throws IOException {
        require(json.isExpectedStartObjectToken());
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            FieldDescriptor field = fieldOf(builder.getDescriptorForType(), name);
            if (json.nextToken() == JsonToken.VALUE_NULL || field == null) {
                json.skipChildren();
            } else if (field.isRepeated()) {
                require(json.isExpectedStartArrayToken());
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    builder.addRepeatedField(field, readValue(json, builder, field, depth));
                }
            } else {
                builder.setField(field, readValue(json, builder, field, depth));
            }
        }
    }

    private static @Nullable FieldDescriptor fieldOf(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (field.getJsonName().equals(name) || field.getName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    private Object readValue(JsonParser json, Message.Builder parent, FieldDescriptor field, int depth)
            throws IOException {
        count(1, depth);
        require(field.getType() == FieldDescriptor.Type.MESSAGE
                || json.currentToken().isScalarValue());
        String text = json.getText();
        return switch (field.getJavaType()) {
            case MESSAGE -> {
                Message.Builder inner = parent.newBuilderForField(field);
                readObject(json, inner, depth + 1);
                yield inner.build();
            }
            case STRING -> text;
            case BOOLEAN -> Boolean.valueOf(text);
            case INT -> Integer.valueOf((int) wholeNumber(text));
            case LONG -> Long.valueOf(wholeNumber(text));
            case FLOAT -> Float.valueOf(text);
            case DOUBLE -> Double.valueOf(text);
            case BYTE_STRING ->
                ByteString.copyFrom(
                        field.getName().endsWith("_id")
                                ? HexFormat.of().parseHex(text)
                                : Base64.getDecoder().decode(text));
            case ENUM ->
                Objects.requireNonNullElseGet(
                        field.getEnumType().findValueByName(text),
                        () -> field.getEnumType().findValueByNumberCreatingIfUnknown(Integer.parseInt(text)));
        };
    }

    /** JavaScript writes large whole numbers with an exponent. */
    private static long wholeNumber(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException _) {
            return (long) Double.parseDouble(text);
        }
    }

    private static void require(boolean hasExpectedType) throws IOException {
        if (!hasExpectedType) {
            throw new IOException("a field has the wrong type");
        }
    }
}
