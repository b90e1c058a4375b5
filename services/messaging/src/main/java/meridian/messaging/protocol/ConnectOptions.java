package meridian.messaging.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import meridian.server.Json;

/**
 * The argument of {@code CONNECT}, with NATS' defaults.
 *
 * @param asyncInfo whether the client accepts {@code INFO} at any time
 * @param secret a password or a token
 */
record ConnectOptions(
        boolean verbose,
        boolean pedantic,
        boolean echo,
        boolean headers,
        boolean noResponders,
        boolean asyncInfo,
        String name,
        String user,
        String secret) {
    static final ConnectOptions DEFAULT = new ConnectOptions(true, true, true, false, false, false, "", "", "");
    private static final int NAME_LENGTH_MAX = 100;

    static ConnectOptions parse(byte[] text) {
        JsonNode json;
        try {
            json = Json.read(text);
        } catch (IOException _) {
            throw new ProtocolError(ProtocolError.PARSER);
        }
        int protocol = json.path("protocol").asInt();
        if (!json.isObject() || protocol < 0 || protocol > 1) {
            throw new ProtocolError("invalid client protocol");
        }
        if (json.path("no_responders").asBoolean() && !json.path("headers").asBoolean()) {
            throw new ProtocolError("no responders requires headers support");
        }
        String name = json.path("name").asText("");
        String password = json.path("pass").asText("");
        return new ConnectOptions(
                json.path("verbose").asBoolean(true),
                json.path("pedantic").asBoolean(true),
                json.path("echo").asBoolean(true),
                json.path("headers").asBoolean(),
                json.path("no_responders").asBoolean(),
                protocol == 1,
                name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX)),
                json.path("user").asText(""),
                password.isEmpty() ? json.path("auth_token").asText("") : password);
    }

    ConnectOptions withoutLogin() {
        return new ConnectOptions(verbose, pedantic, echo, headers, noResponders, asyncInfo, name, "", "");
    }
}
