package meridian.console;

import com.fasterxml.jackson.databind.JsonNode;
import meridian.base.Bytes;
import meridian.server.Json;

/** Server-sent events. */
public final class ServerEvent {
    /** Keep-alive event. */
    public static final Bytes TICK = of("tick", Json.object());

    private ServerEvent() {}

    /** JSON is serialized on one line, so its content cannot inject another event. */
    public static Bytes of(String name, JsonNode data) {
        return Bytes.utf8("event: " + name + "\ndata: " + data + "\n\n");
    }
}
