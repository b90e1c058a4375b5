package meridian.cache;

import static meridian.server.Refusal.Code.REFUSED;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import meridian.access.Caller;
import meridian.api.Releases;
import meridian.base.Address;
import meridian.component.ClientProtocol;
import meridian.component.LinkServer;
import meridian.component.NodeContext;
import meridian.server.Refusal;

/** How Redis clients find the cache. */
final class RedisProtocol implements ClientProtocol {
    /** While access control is off, an application logs in with this password, since its name selects its cache. */
    static final String NO_PASSWORD = "no-password";

    @Override
    public String name() {
        return "redis";
    }

    @Override
    public String url(Address address, boolean tls) {
        return (tls ? "rediss://" : "redis://") + address;
    }

    @Override
    public Map<String, String> variables(Target target) {
        Address address = target.addresses().getFirst();
        String credentials = "";
        if (target.login().isPresent()) {
            Login login = target.login().get();
            credentials = URLEncoder.encode(login.user(), StandardCharsets.UTF_8)
                            .replace("+", "%20") + ":" + login.token() + "@";
        } else if (target.application().isPresent()) {
            credentials = Releases.ACCOUNT_PREFIX + target.application().get() + ":" + NO_PASSWORD + "@";
        }
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put("REDIS_URL", url(address, target.tls().isPresent()).replace("://", "://" + credentials));
        variables.put("REDIS_HOST", address.host());
        variables.put("REDIS_PORT", Integer.toString(address.port()));
        target.login().ifPresent(login -> variables.put("REDISCLI_AUTH", login.token()));
        return variables;
    }

    @Override
    public void configureDev(ObjectNode section, String advertisedHost, Function<DevOption, List<String>> options) {
        // Redis' default, which job queues such as BullMQ expect.
        section.put("advertised-host", advertisedHost)
                .put("eviction", "noeviction")
                .put("memory", "25%");
    }

    @Override
    public Map<String, String> springProperties(Target target) {
        Map<String, String> properties = new TreeMap<>();
        properties.put(
                "spring.data.redis.url",
                Objects.requireNonNull(variables(target).get("REDIS_URL")));
        target.tls().ifPresent(tls -> {
            properties.put("spring.data.redis.ssl.bundle", "meridian");
            properties.put(
                    "spring.ssl.bundle.pem.meridian.truststore.certificate",
                    "file:" + tls.authorities().toAbsolutePath());
        });
        return properties;
    }

    @Override
    public Optional<LinkServer> linkServer(NodeContext node) {
        return node.services().find(CacheServer.class).map(LinkServer.class::cast);
    }

    @Override
    public void reset(NodeContext node) {
        for (LocalClient cache : node.services().use(ApplicationCaches.class).allClients()) {
            Object reply = cache.execute(Caller.ANONYMOUS, List.of(List.of("FLUSHALL")))
                    .getFirst();
            Refusal.unless(reply.equals("+OK"), REFUSED, "Failed to empty the cache: " + reply);
        }
    }
}
