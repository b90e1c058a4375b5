package meridian.registry.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import meridian.base.Address;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;

/** Forwards queries to other DNS servers, each from a socket of its own, so that responses are hard to forge. */
final class Recursors {
    private static final Logger LOG = LoggerFactory.getLogger(Recursors.class);
    private static final int CONCURRENT_MAX = 256;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final List<Address> servers;
    private final Semaphore permits = new Semaphore(CONCURRENT_MAX);

    Recursors(List<Address> servers) {
        this.servers = servers;
    }

    boolean isEnabled() {
        return !servers.isEmpty();
    }

    /** Empty if no server responds, or too many queries are in progress. */
    CompletableFuture<Optional<Message>> forward(Record question) {
        if (!permits.tryAcquire()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return Tasks.supply(() -> servers.stream()
                        .flatMap(server -> ask(server, question).stream())
                        .findFirst())
                .whenComplete((_, _) -> permits.release());
    }

    private static Optional<Message> ask(Address server, Record question) {
        SimpleResolver resolver = new SimpleResolver(new InetSocketAddress(server.host(), server.port()));
        resolver.setTimeout(TIMEOUT);
        try {
            return Optional.of(resolver.send(Message.newQuery(question)))
                    .filter(response -> response.getRcode() == Rcode.NOERROR || response.getRcode() == Rcode.NXDOMAIN);
        } catch (IOException e) {
            LOG.debug("Failed to forward a query to {}", server, e);
            return Optional.empty();
        }
    }
}
