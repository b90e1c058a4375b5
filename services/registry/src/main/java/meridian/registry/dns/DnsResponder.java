package meridian.registry.dns;

import io.micrometer.core.instrument.Counter;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import meridian.registry.catalog.RegistryException;
import meridian.registry.lookup.Registry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/** Turns a DNS query into its response. It does not block. */
public final class DnsResponder {
    private static final Logger LOG = LoggerFactory.getLogger(DnsResponder.class);
    private static final byte[] NO_RESPONSE = {};

    /** Queries that wait for the registry's start. */
    private static final int WAITING_MAX = 256;

    private final Registry registry;
    private final DnsConfig config;
    private final CatalogZone catalog;
    private final GeoZone geo;
    private final Recursors recursors;
    private final ResponseRateLimit rateLimit;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);
    private final Counter queries;
    private final Counter limited;

    public DnsResponder(Registry registry, DnsConfig config, ClientLocator locator, Counter queries) {
        this.registry = registry;
        this.config = config;
        this.queries = queries;
        this.catalog = new CatalogZone(registry, config);
        this.geo = new GeoZone(registry, config.geo(), locator);
        this.recursors = new Recursors(config.recursors());
        this.rateLimit = new ResponseRateLimit(
                config.responsesPerSecond(),
                registry.node().environment().ticker(),
                registry.node().environment().randomness());
        this.limited = Counter.builder("meridian.registry.dns.limited")
                .description("DNS responses that the rate limit has dropped or truncated")
                .register(registry.node().metrics().registry());
    }

    /** Completes with no bytes if there is no response. Responses get none, or two servers could keep each other busy. */
    CompletableFuture<byte[]> respond(byte[] packet, InetAddress source, boolean overUdp) {
        queries.increment();
        boolean trusted = config.clients().stream().anyMatch(network -> network.contains(source));
        ResponseRateLimit.Verdict verdict =
                trusted || !overUdp ? ResponseRateLimit.Verdict.RESPOND : rateLimit.admit(source);
        if (verdict != ResponseRateLimit.Verdict.RESPOND) {
            limited.increment();
        }
        if (verdict == ResponseRateLimit.Verdict.DROP || packet.length < Header.LENGTH || packet[2] < 0) {
            return CompletableFuture.completedFuture(NO_RESPONSE);
        }
        DnsQuery query = new DnsQuery(parse(packet), source, overUdp, trusted && recursors.isEnabled());
        OptionalInt error = query.error();
        if (error.isPresent() || verdict == ResponseRateLimit.Verdict.TRUNCATE) {
            return CompletableFuture.completedFuture(
                    error.isPresent() ? query.respond(error.getAsInt()) : query.truncated());
        }
        return ready().thenCompose(_ -> resolve(query, trusted)).exceptionally(failure -> {
            LOG.debug("Failed to resolve {}", query.question(), failure);
            return query.respond(Rcode.SERVFAIL);
        });
    }

    /** A malformed packet counts as a query without a question. */
    private static Message parse(byte[] packet) {
        try {
            return new Message(packet);
        } catch (IOException | RuntimeException _) {
            return new Message(ByteBuffer.wrap(packet).getChar());
        }
    }

    private CompletableFuture<?> ready() {
        CompletableFuture<?> ready = registry.ready().get();
        if (ready.isDone()) {
            return ready;
        }
        return waiting.tryAcquire()
                ? ready.whenComplete((_, _) -> waiting.release())
                : CompletableFuture.failedFuture(RegistryException.overloaded("The registry is starting."));
    }

    private CompletableFuture<byte[]> resolve(DnsQuery query, boolean trusted) {
        boolean stale = registry.topology().isStale();
        Optional<Answer> publicName = geo.answer(query.question(), query.client());
        if (publicName.isPresent()) {
            return CompletableFuture.completedFuture(query.respond(publicName.get(), true, stale));
        }
        Optional<Answer> answer = trusted ? catalog.answer(query.question()) : Optional.empty();
        if (answer.isPresent()) {
            return (query.recursionAvailable()
                            ? withTarget(query.question(), answer.get())
                            : CompletableFuture.completedFuture(answer.get()))
                    .thenApply(whole -> query.respond(whole, false, stale));
        }
        return query.recursionAvailable()
                ? recursors
                        .forward(query.question())
                        .thenApply(
                                response -> response.map(query::relay).orElseGet(() -> query.respond(Rcode.SERVFAIL)))
                : CompletableFuture.completedFuture(query.respond(Rcode.REFUSED));
    }

    /** Stub resolvers expect a recursive server to follow a CNAME. */
    private CompletableFuture<Answer> withTarget(Record question, Answer answer) {
        List<Answer.Item> items = answer.items().limit(DnsQuery.RECORDS_MAX).toList();
        CompletableFuture<Optional<Message>> target =
                items.size() == 1 && items.getFirst().answer() instanceof CNAMERecord alias
                        ? recursors.forward(Record.newRecord(alias.getTarget(), question.getType(), DClass.IN))
                        : CompletableFuture.completedFuture(Optional.empty());
        return target.thenApply(response -> new Answer(
                answer.rcode(),
                Stream.concat(
                        items.stream(),
                        response.stream()
                                .flatMap(each -> each.getSection(Section.ANSWER).stream())
                                .map(Answer.Item::new)),
                answer.soa()));
    }
}
