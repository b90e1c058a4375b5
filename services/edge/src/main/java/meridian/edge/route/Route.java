package meridian.edge.route;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Randomness;
import meridian.component.ObjectSource;
import meridian.edge.http.RequestDecoder;
import meridian.edge.request.OwnHeaders;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.edge.request.Target;
import meridian.edge.route.Destination.Fixed;
import meridian.edge.route.Destination.Folder;
import meridian.edge.route.Destination.Redirect;
import meridian.edge.route.Destination.Services;

/** A route, shared by all event loops. */
public final class Route {
    private static final int PERCENT = 100;
    /** Browsers treat a leading pair of slashes or backslashes as another host. */
    private static final Pattern SLASHES = Pattern.compile("^[/\\\\]{2,}");

    private final RouteConfig config;
    private final OwnHeaders own;
    private final Leads leads;
    private final Optional<String> mirror;
    private final Optional<String> service;
    private final AtomicInteger dice;
    private final String fingerprint;
    private final long placeholders;
    private final long templateBytes;

    Route(RouteConfig config, Disk disk, Optional<ObjectSource> objects, Randomness randomness) {
        this.fingerprint = fingerprint(config);
        this.config = config;
        this.placeholders = config.templates().mapToLong(Template::placeholders).sum();
        this.templateBytes = config.templates()
                .mapToLong(each -> RequestDecoder.HEADER_BYTES + each.text().length())
                .sum();
        this.own = config.requestHeaders().own();
        this.mirror = config.mirror().map(Mirror::service);
        this.service = config.destination() instanceof Services(var shares)
                ? Optional.of(shares.getFirst().service())
                : Optional.empty();
        this.dice = new AtomicInteger((int) randomness.nextLong());
        this.leads = switch (config.destination()) {
            case Services(var shares) -> split(shares);
            case Redirect redirect -> request -> new Action.Respond(reply(redirect, request));
            case Destination.Subject(Template name) ->
                request -> new Action.ToSubject(name.fill(request, match(), request.headers()));
            case Fixed(var reply) -> always(new Action.Respond(reply));
            case Folder folder -> files(new StaticFiles(folder, disk, objects));
        };
    }

    /** Returns the service to which it leads; for a split, the first. */
    public Optional<String> service() {
        return service;
    }

    /** Returns a target with the spelling of its path that this route's destination needs. */
    Target targetFor(Target target) {
        return switch (config.destination()) {
            case Services _ when config.rewrite().isEmpty() -> target;
            case Services _, Redirect _ -> target.withOriginalSlashes();
            case Destination.Subject _, Fixed _, Folder _ -> target.normalized();
        };
    }

    /** Estimates the memory that its rewrite and its headers add to a request. */
    public long addedBytes(Request request) {
        return templateBytes
                + placeholders
                        * (request.message().uri().length() + request.host().length());
    }

    private interface Leads {
        Action action(Request request);
    }

    private static Leads always(Action action) {
        return _ -> action;
    }

    private Leads split(List<Destination.Share> shares) {
        if (shares.size() == 1) {
            return always(new Action.ToService(shares.getFirst().service()));
        }
        Split split = new Split(shares);
        // Mixed again, or a service that balances by the same hash would see only part of its range.
        return config.hashBy()
                .<Leads>map(by -> request -> split.at(HashBy.mixed(by.of(request) + 1)))
                .orElse(_ -> split.at(roll()));
    }

    private Leads files(StaticFiles files) {
        return request -> new Action.Files(files, target(request).path());
    }

    /** Cheap and predictable: nothing secret depends on it. */
    private int roll() {
        return HashBy.mixed(dice.getAndIncrement());
    }

    public String name() {
        return config.name();
    }

    /** A digest of the settings that its responses depend on: the same in every process. */
    public String fingerprint() {
        return fingerprint;
    }

    /** The weights of a split are left out: the chosen service is part of a cache key. */
    private static String fingerprint(RouteConfig config) {
        Object files = config.destination() instanceof Folder folder ? folder : "";
        String settings = List.of(
                        config.name(),
                        config.match().describe(),
                        config.timeout(),
                        config.retries(),
                        files,
                        config.rewrite(),
                        config.requestHeaders(),
                        config.cache())
                .toString();
        return Long.toHexString(UUID.nameUUIDFromBytes(settings.getBytes(StandardCharsets.UTF_8))
                .getLeastSignificantBits());
    }

    /** Includes the route's overrides: timeout, maximum body size, retries. */
    public RouteConfig config() {
        return config;
    }

    Match match() {
        return config.match();
    }

    /**
     * Call once per request: a split without a hash key is random each time.
     *
     * @throws IllegalArgumentException as {@link #uri}, for files behind a rewrite
     */
    public Action action(Request request) {
        return leads.action(request);
    }

    private Reply reply(Redirect redirect, Request request) {
        String to = redirect.to().fill(request, match(), request.headers());
        if (!redirect.to().text().startsWith("//")) {
            to = SLASHES.matcher(to).replaceFirst("/");
        }
        String query = request.target().query().orElse("");
        String location = query.isEmpty() || to.indexOf('?') >= 0 ? to : to + "?" + query;
        return moved(redirect.status(), location);
    }

    static Reply moved(HttpResponseStatus status, String location) {
        HttpHeaders headers = new DefaultHttpHeaders().set(HttpHeaderNames.LOCATION, location);
        return new Reply(status, headers, Bytes.EMPTY);
    }

    /** The service that this request is mirrored to. Call once per request. */
    public Optional<String> mirror(Request request) {
        if (mirror.isEmpty()) {
            return mirror;
        }
        int percent = config.mirror().orElseThrow().percent();
        return Integer.remainderUnsigned(roll(), PERCENT) < percent ? mirror : Optional.empty();
    }

    /**
     * The path and query for the origin.
     *
     * @throws IllegalArgumentException if the rewrite yields an invalid path; it is a bad request then
     */
    public String uri(Request request) {
        return target(request).uri();
    }

    private Target target(Request request) {
        if (config.rewrite().isEmpty() || !request.path().startsWith("/")) {
            return request.target();
        }
        Template rewrite = config.rewrite().get();
        String uri = rewrite.fill(request, match(), request.headers());
        // Some servers take what follows two slashes for a host.
        return request.target()
                .at(rewrite.text().startsWith("//") ? uri : SLASHES.matcher(uri).replaceFirst("/"));
    }

    /** @param toOrigin already with the gateway's own headers, such as X-Request-Id */
    public void editRequest(Request request, HttpHeaders toOrigin) {
        own.removeLookalikesFrom(toOrigin);
        config.requestHeaders().apply(request, match(), toOrigin);
    }

    /** For origin responses, files and local replies; not for shared headers. */
    public void editResponse(Request request, HttpHeaders response) {
        config.responseHeaders().apply(request, match(), response);
    }
}
