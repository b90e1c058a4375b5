package meridian.postgres.server;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import meridian.base.Bytes;
import meridian.postgres.catalog.Password;

/** The few messages of PostgreSQL's protocol that a node writes itself. */
public final class Messages {
    public static final int VERSION_3 = 3 << 16;

    private Messages() {}

    public static byte[] startup(int version, Map<String, String> parameters) {
        StringBuilder text = new StringBuilder();
        parameters.forEach(
                (name, value) -> text.append(name).append('\0').append(value).append('\0'));
        return untyped(version, terminated(text.toString()));
    }

    /** Returns a startup message, and the password that the server is going to request. */
    public static byte[] login(int version, Map<String, String> parameters, Password password) {
        return Bytes.wrap(startup(version, parameters))
                .concat(Bytes.wrap(typed('p', terminated(password.text()))))
                .array();
    }

    /** A client's first message has a code instead of a type. */
    public static byte[] untyped(int code, byte[] body) {
        int length = 2 * Integer.BYTES + body.length;
        return ByteBuffer.allocate(length).putInt(length).putInt(code).put(body).array();
    }

    public static byte[] passwordRequest() {
        return typed('R', new byte[] {0, 0, 0, 3});
    }

    public static byte[] fatal(String sqlState, String message) {
        return typed('E', terminated("SFATAL\0VFATAL\0C" + sqlState + "\0M" + message + "\0"));
    }

    static byte[] query(String sql) {
        return typed('Q', terminated(sql));
    }

    private static byte[] terminated(String text) {
        return (text + '\0').getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] typed(char type, byte[] body) {
        int length = Integer.BYTES + body.length;
        return ByteBuffer.allocate(1 + length)
                .put((byte) type)
                .putInt(length)
                .put(body)
                .array();
    }
}
