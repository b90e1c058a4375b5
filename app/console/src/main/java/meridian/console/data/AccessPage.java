package meridian.console.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import meridian.access.ApiToken;
import meridian.access.Permission;
import meridian.base.Clock;
import meridian.base.KeyRange;
import meridian.component.HttpException;
import meridian.component.NodeReport;
import meridian.console.cluster.NodeQueries;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.store.Accounts;

/** Users, roles, tokens and certificates. */
public record AccessPage(Accounts accounts, NodeReport report, Clock clock) {
    /** Topic of the node query. */
    public static final String ABOUT = "certificates";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int LISTED_MAX = 1_000;

    /** This node's certificates. */
    public JsonNode publish() {
        ArrayNode certificates = Json.array();
        for (NodeReport.Certificate each : report.certificates()) {
            certificates
                    .addObject()
                    .put("file", each.file())
                    .put("subject", each.subject())
                    .put("ends", each.expiresMillis())
                    .put(
                            "daysLeft",
                            Duration.ofMillis(each.expiresMillis() - clock.unixMillis())
                                    .toDays());
        }
        return certificates;
    }

    public AdminResponse show(NodeQueries nodes) {
        ObjectNode page = Json.object()
                .put("enabled", HttpException.unless(accounts.status()).value().enabled());
        ArrayNode users = page.putArray("users");
        HttpException.unless(accounts.users()).value().stream()
                .limit(LISTED_MAX)
                .forEach(user -> {
                    ArrayNode roles = users.addObject().put("name", user).putArray("roles");
                    HttpException.unless(accounts.rolesOf(user)).value().forEach(roles::add);
                });
        ArrayNode roles = page.putArray("roles");
        HttpException.unless(accounts.roles()).value().stream()
                .limit(LISTED_MAX)
                .forEach(role -> {
                    ArrayNode permissions = roles.addObject().put("name", role).putArray("permissions");
                    HttpException.unless(accounts.permissionsOf(role))
                            .value()
                            .forEach(permission -> permissions.add(describe(permission)));
                });
        ArrayNode tokens = page.putArray("tokens");
        HttpException.unless(accounts.tokens("")).value().stream()
                .limit(LISTED_MAX)
                .forEach(token -> tokens.add(describe(token)));
        page.set("certificates", certificates(nodes));
        return AdminResponse.json(AdminResponse.OK, page);
    }

    private static ArrayNode certificates(NodeQueries nodes) {
        ArrayNode all = Json.array();
        for (Map.Entry<String, JsonNode> reported :
                nodes.forPage(ABOUT, Json.object(), TIMEOUT).entrySet()) {
            reported.getValue().forEach(each -> all.add(((ObjectNode) each).put("node", reported.getKey())));
        }
        return all;
    }

    private static ObjectNode describe(ApiToken token) {
        ObjectNode json = Json.object()
                .put("id", token.id())
                .put("user", token.user())
                .put("name", token.title())
                .put("created", token.createdMillis());
        return token.expiresMillis() == ApiToken.NEVER ? json : json.put("ends", token.expiresMillis());
    }

    private static ObjectNode describe(Permission permission) {
        String action = permission.action().name().toLowerCase(Locale.ROOT).replace('_', '-');
        ObjectNode json = Json.object().put("kind", permission.kind()).put("action", action);
        KeyRange range = permission.range();
        String begin = range.start().toUtf8();
        String names;
        if (permission.isPrefix()) {
            json.put("prefix", begin);
            names = "all with the prefix " + begin;
        } else if (range.isSingle()) {
            json.put("from", begin);
            names = begin;
        } else {
            json.put("from", begin).put("to", range.end().toUtf8());
            names = begin.isEmpty() && !range.hasEnd()
                    ? "all"
                    : "from " + begin
                            + (range.hasEnd() ? " up to " + range.end().toUtf8() : " on");
        }
        return json.put("text", action + " " + permission.kind() + ": " + names);
    }
}
