package meridian.server.probe;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import meridian.base.Bytes;

/** Request and response of {@code grpc.health.v1.Health/Check}: one field each, so no library is needed. */
public final class GrpcHealth {
    private static final String PATH = "/grpc.health.v1.Health/Check";
    private static final String STATUS = "grpc-status";
    private static final int PREFIX = 5;
    private static final int SERVICE_FIELD = 0x0a;
    private static final int STATUS_FIELD = 0x08;
    private static final int SERVING = 1;
    private static final int SEVEN_BITS = 0x7f;
    private static final int MORE_FOLLOWS = 0x80;

    private GrpcHealth() {}

    public static ProbeRequest request(String service, String host) {
        HttpHeaders headers = new DefaultHttpHeaders()
                .set(HttpHeaderNames.CONTENT_TYPE, "application/grpc")
                .set(HttpHeaderNames.TE, "trailers");
        return new ProbeRequest(HttpMethod.POST, PATH, host, headers, framed(message(service)), ProbeRequest.BODY_MAX);
    }

    private static byte[] message(String service) {
        byte[] name = service.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (name.length > 0) {
            out.write(SERVICE_FIELD);
            int length = name.length;
            while (length > SEVEN_BITS) {
                out.write((length & SEVEN_BITS) | MORE_FOLLOWS);
                length >>>= 7;
            }
            out.write(length);
            out.writeBytes(name);
        }
        return out.toByteArray();
    }

    /** Prefixes the compression flag (off) and the length. */
    private static Bytes framed(byte[] message) {
        return Bytes.wrap(ByteBuffer.allocate(PREFIX + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array());
    }

    public static void check(ProbeRequest.Response response) throws IOException {
        String status = response.headers().get(STATUS);
        if (!"0".equals(status)) {
            throw new IOException(
                    "it answered HTTP " + response.status() + " and gRPC status " + (status == null ? "none" : status));
        }
        Bytes body = response.body();
        boolean hasStatus = body.length() >= PREFIX + 2 && body.at(PREFIX) == STATUS_FIELD;
        int serving = hasStatus ? body.at(PREFIX + 1) : 0;
        if (serving != SERVING) {
            throw new IOException("it says that it is not serving (" + serving + ")");
        }
    }
}
