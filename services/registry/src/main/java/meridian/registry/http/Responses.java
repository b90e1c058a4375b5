package meridian.registry.http;

import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.registry.catalog.RegistryException;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Serializes responses. Collections are converted element by element, since a tree takes many times the size of its text. */
final class Responses {
    static final AdminResponse EMPTY = text(AdminResponse.OK, "");

    private static final int BYTES_MAX = 16 << 20;

    private Responses() {}

    static AdminResponse text(int status, String text) {
        return new AdminResponse(status, "text/plain; charset=utf-8", Bytes.utf8(text));
    }

    static AdminResponse error(Throwable failure) {
        return switch (failure) {
            case CompletionException wrapper
            when wrapper.getCause() != null -> error(Objects.requireNonNull(wrapper.getCause()));
            case RegistryException known -> text(known.status(), known.getMessage());
            case Refusal refusal -> text(refusal.code().status(), Tasks.messageOf(refusal));
            case TimeoutException _, CancellationException _, RejectedExecutionException _ ->
                text(AdminResponse.UNAVAILABLE, "The node is starting, stopping or overloaded.");
            default -> {
                Tasks.failed("A request to the registry", failure);
                yield text(RegistryException.SERVER_ERROR, "Internal error; see the node's log.");
            }
        };
    }

    static AdminResponse array(Stream<?> elements) {
        return json(elements.iterator());
    }

    /** An object with each element under the value of one of its fields. */
    static Map<String, RawValue> byField(String field, Stream<ObjectNode> elements) {
        Map<String, RawValue> object = new LinkedHashMap<>();
        long bytes = 0;
        for (Iterator<ObjectNode> each = elements.iterator(); each.hasNext(); ) {
            ObjectNode element = each.next();
            String text = element.toString();
            bytes += text.length();
            requireFit(bytes);
            object.put(element.path(field).asText(), new RawValue(text));
        }
        return object;
    }

    static AdminResponse json(Object value) {
        return json(AdminResponse.OK, value);
    }

    static AdminResponse json(int status, Object value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                requireFit((long) size() + length);
                super.write(bytes, offset, length);
            }
        };
        try {
            Json.MAPPER.writer().without(SerializationFeature.WRAP_EXCEPTIONS).writeValue(out, value);
        } catch (IOException e) {
            throw e.getCause() instanceof RegistryException cause ? cause : new UncheckedIOException(e);
        }
        return new AdminResponse(status, "application/json", Bytes.wrap(out.toByteArray()));
    }

    private static void requireFit(long bytes) {
        if (bytes > BYTES_MAX) {
            throw RegistryException.tooLarge(
                    "The response exceeds " + BYTES_MAX + " bytes: request less, by a filter or a prefix.");
        }
    }
}
