package meridian.worker.format;

import static org.apache.flink.util.Preconditions.checkArgument;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** The JSON of one message. It has limits, because a few bytes can stand for any number of values. */
final class JsonOutput {
    static final ObjectMapper MAPPER = new ObjectMapper();

    private static final int DEPTH_MAX = 64;
    private static final int VALUES_MAX = 100_000;
    private static final int BYTES_MAX = 16 << 20;
    private static final int DECIMAL_BYTES_MAX = 64;
    private static final int SCALE_MAX = 150;

    final JsonGenerator json;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private int values;

    JsonOutput() throws IOException {
        json = MAPPER.createGenerator(bytes);
    }

    static void checkLimits(int values, int depth) {
        checkArgument(values <= VALUES_MAX, "the message has more than " + VALUES_MAX + " values");
        checkArgument(depth <= DEPTH_MAX, "the message has more than " + DEPTH_MAX + " levels");
    }

    /** Counts a value, and returns the generator for it. */
    JsonGenerator next() {
        checkLimits(++values, json.getOutputContext().getNestingDepth());
        checkArgument(bytes.size() <= BYTES_MAX, "the message has more than " + BYTES_MAX + " bytes as JSON");
        return json;
    }

    /** Writes it in UTC without an offset, which nested columns do not accept. */
    void timestamp(long seconds, int nanos) throws IOException {
        next().writeString(DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
                LocalDateTime.ofEpochSecond(seconds, nanos, ZoneOffset.UTC)));
    }

    void decimal(byte[] unscaled, int scale) throws IOException {
        checkArgument(
                unscaled.length <= DECIMAL_BYTES_MAX && Math.abs((long) scale) <= SCALE_MAX,
                "a decimal has too many digits");
        next().writeNumber(new BigDecimal(unscaled.length == 0 ? BigInteger.ZERO : new BigInteger(unscaled), scale)
                .toPlainString());
    }

    byte[] finish() throws IOException {
        json.close();
        return bytes.toByteArray();
    }
}
