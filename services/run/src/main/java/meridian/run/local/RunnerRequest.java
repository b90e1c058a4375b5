package meridian.run.local;

import static meridian.server.Refusal.Code.INVALID;

import java.io.ByteArrayOutputStream;
import java.util.Base64;
import meridian.base.Bytes;
import meridian.server.Refusal;

/** A message for the {@link Runner}: a sequence of fields, each of which ends with a NUL byte. */
final class RunnerRequest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    RunnerRequest(Object... fields) {
        add(fields);
    }

    /** {@link Bytes} are sent in Base64, and all other values as their text. */
    RunnerRequest add(Object... fields) {
        for (Object field : fields) {
            String text = field instanceof Bytes binary
                    ? Base64.getEncoder().encodeToString(binary.array())
                    : field.toString();
            Refusal.unless(!text.contains("\0"), INVALID, "a variable or a path has a NUL character");
            bytes.writeBytes(Bytes.utf8(text + "\0").array());
        }
        return this;
    }

    byte[] toBytes() {
        return bytes.toByteArray();
    }
}
