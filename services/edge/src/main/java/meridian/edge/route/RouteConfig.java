package meridian.edge.route;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.edge.cache.CachePolicy;
import meridian.edge.guard.GuardConfig;
import meridian.server.config.Checks;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Configuration of one route. What only the router needs is package-private.
 *
 * @param timeout overrides the service's: from the request headers to the end of the response
 * @param bodyMax in bytes; overrides the global limit
 * @param guard in addition to the global one
 * @param retries whether requests may be retried, as far as the service allows
 */
public record RouteConfig(
        String name,
        Match match,
        Destination destination,
        Optional<Template> rewrite,
        HeaderEdits requestHeaders,
        HeaderEdits responseHeaders,
        Optional<Mirror> mirror,
        Optional<HashBy> hashBy,
        Optional<Duration> timeout,
        Optional<Long> bodyMax,
        boolean retries,
        Optional<GuardConfig> guard,
        Optional<CachePolicy> cache) {
    /** Each placeholder can repeat a long part of a request. */
    private static final int PLACEHOLDERS_MAX = 64;

    public RouteConfig {
        Checks checks = new Checks();
        checks.unless(
                templates(destination, rewrite, requestHeaders, responseHeaders)
                                .mapToLong(Template::placeholders)
                                .sum()
                        <= PLACEHOLDERS_MAX,
                "a route may have at most " + PLACEHOLDERS_MAX + " placeholders");
        rewrite.ifPresent(it -> checks.unless(
                        it.text().startsWith("/"),
                        "rewrite: '" + it.text() + "' does not begin with a slash: write a path such as /{rest}")
                .run(() -> it.check("rewrite", match.paths())));
        checks.run(() -> requestHeaders.check("request-headers", match.paths()));
        checks.run(() -> responseHeaders.check("response-headers", match.paths()));
        if (destination instanceof Destination.Redirect redirect) {
            checks.run(() -> redirect.to().check("redirect", match.paths()));
        }
        if (destination instanceof Destination.Subject(Template subject)) {
            checks.run(() -> subject.check("subject", match.paths()));
            checks.unless(cache.isEmpty() && mirror.isEmpty(), "a route to a subject has neither cache nor mirror");
        }
        if (destination instanceof Destination.Folder files) {
            checks.unless(
                    files.folder().isPresent() != files.bucket().isPresent(),
                    "files needs exactly one of folder and bucket");
        }
        if (destination instanceof Destination.Redirect || destination instanceof Destination.Fixed) {
            checks.unless(cache.isEmpty(), "cache has no effect on a redirect or an answer: remove it");
        }
        checks.done();
    }

    Stream<Template> templates() {
        return templates(destination, rewrite, requestHeaders, responseHeaders);
    }

    private static Stream<Template> templates(
            Destination destination, Optional<Template> rewrite, HeaderEdits request, HeaderEdits response) {
        Stream<Template> target = switch (destination) {
            case Destination.Redirect redirect -> Stream.of(redirect.to());
            case Destination.Subject(Template subject) -> Stream.of(subject);
            case Destination.Services _, Destination.Fixed _, Destination.Folder _ -> Stream.empty();
        };
        return Stream.of(target, rewrite.stream(), request.templates(), response.templates())
                .flatMap(each -> each);
    }

    public boolean isToSubject() {
        return destination instanceof Destination.Subject;
    }

    public Stream<String> services() {
        return destination instanceof Destination.Services split
                ? split.shares().stream().map(Destination.Share::service)
                : Stream.empty();
    }

    /** The bucket that it serves. */
    public Optional<String> bucket() {
        return destination instanceof Destination.Folder files ? files.bucket() : Optional.empty();
    }

    public static RouteConfig read(Fields fields) {
        Match match = fields.group("match", Match::read, "The requests that the route matches; all if absent.");
        return new RouteConfig(
                fields.optional("name", Kinds.TEXT, "Its name in logs and metrics; by default its match.")
                        .orElseGet(match::toString),
                match,
                destination(fields),
                fields.optional(
                        "rewrite", Template.KIND, "The path for the origin or below the folder, such as /v2/{rest}."),
                fields.group("request-headers", HeaderEdits::read, "Edits of the request headers."),
                fields.group("response-headers", HeaderEdits::read, "Edits of the response headers."),
                fields.optionalGroup("mirror", Mirror::read, "Mirrors requests to another service."),
                fields.optional(
                        "hash-by", HashBy.KIND, "For a split, the hash key that keeps requests on the same service."),
                fields.optional("timeout", Kinds.DURATION, "The request timeout; overrides the service's."),
                fields.optional("body-max", Kinds.BYTES, "The maximum request body size; overrides the global one."),
                fields.value("retries", Kinds.YES_OR_NO, "true", "Whether requests are retried where that is safe."),
                fields.optionalGroup("guard", GuardConfig::read, "Access rules and rate limits."),
                fields.groupOrSwitch("cache", CachePolicy::read, "Caches responses: true, or settings."));
    }

    private static Destination destination(Fields fields) {
        List<Destination.Share> split =
                fields.groups("split", Destination.Share::read, "Several services that share the requests.");
        Optional<String> service = fields.optional("service", Kinds.SERVICE, "The target service.");
        List<Destination> given = Stream.of(
                        service.map(it -> new Destination.Services(List.of(new Destination.Share(it, 1)))),
                        split.isEmpty() ? Optional.<Destination>empty() : Optional.of(new Destination.Services(split)),
                        fields.optional(
                                        "subject",
                                        Template.KIND,
                                        "A NATS subject that gets the request, such as prices.{id}; only in a node's gateway.")
                                .map(Destination.Subject::new),
                        fields.optionalGroup("redirect", Destination.Redirect::read, "Redirects clients."),
                        fields.optionalGroup("answer", Destination.Fixed::read, "A fixed response from the gateway."),
                        fields.optionalGroup("files", Destination.Folder::read, "Static files."))
                .<Destination>flatMap(Optional::stream)
                .toList();
        fields.check(
                given.size() == 1,
                "",
                "a route leads to exactly one of service, split, subject, redirect, answer and"
                        + " files; this one has " + given.size() + " of them: "
                        + (given.isEmpty() ? "add one" : "keep one, and make a second route if both are wanted"));
        return given.isEmpty() ? Description.defaults(RouteConfig::destination) : given.getFirst();
    }
}
