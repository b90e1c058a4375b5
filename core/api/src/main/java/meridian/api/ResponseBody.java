package meridian.api;

import com.fasterxml.jackson.databind.JsonMappingException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import meridian.base.Bytes;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.RequestMemory;

/** Collects the JSON of a response, and charges it to the request while it grows. */
final class ResponseBody extends ByteArrayOutputStream {
    /** The buffer doubles when it grows, and is copied at the end. The handler's result has about the same size. */
    private static final int MEMORY_PER_BYTE = 4;

    private final boolean isCharged;

    private ResponseBody(boolean isCharged) {
        this.isCharged = isCharged;
    }

    static AdminResponse of(Object result, boolean isCharged) throws IOException {
        ResponseBody body = new ResponseBody(isCharged);
        try {
            Json.MAPPER.writeValue(body, result);
        } catch (JsonMappingException e) {
            if (e.getCause() instanceof Refusal refusal) {
                throw refusal;
            }
            throw e;
        }
        body.write('\n');
        return new AdminResponse(AdminResponse.OK, "application/json", Bytes.wrap(body.toByteArray()));
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        if (isCharged) {
            RequestMemory.charge((long) MEMORY_PER_BYTE * length);
        }
        super.write(bytes, offset, length);
    }
}
