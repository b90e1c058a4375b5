package meridian.edge.service;

import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.SequentialDnsServerAddressStreamProvider;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import meridian.edge.balance.EndpointInfo;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves names by DNS, and refreshes them according to their TTL. */
public final class DnsResolver implements EndpointResolver, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DnsResolver.class);

    private final DnsConfig config;
    private final DnsNameResolver resolver;
    private final DnsLookup lookup;

    /** @param builder for the DNS client */
    public DnsResolver(DnsConfig config, DnsNameResolverBuilder builder) {
        this.config = config;
        builder.queryTimeoutMillis(config.timeout().toMillis());
        if (!config.servers().isEmpty()) {
            builder.nameServerProvider(new SequentialDnsServerAddressStreamProvider(config.servers().stream()
                    .map(server -> new InetSocketAddress(server.host(), server.port()))
                    .toArray(InetSocketAddress[]::new)));
        }
        this.resolver = builder.build();
        this.lookup = new DnsLookup(resolver);
    }

    @Override
    public Watch watch(String name, Consumer<List<EndpointInfo>> listener) {
        DnsName parsed = DnsName.parse(name);
        Thread thread = Tasks.startService("dns-" + name, () -> follow(name, parsed, listener));
        return thread::interrupt;
    }

    private void follow(String name, DnsName parsed, Consumer<List<EndpointInfo>> listener) {
        List<EndpointInfo> known = List.of();
        boolean isFailing = false;
        try {
            while (true) {
                Duration pause = config.refreshMin();
                try {
                    DnsLookup.Response response = lookup.find(parsed);
                    pause = config.refresh(response.timeToLiveSeconds());
                    isFailing = false;
                    if (!response.places().equals(known)) {
                        known = response.places();
                        listener.accept(known);
                    }
                } catch (DnsLookup.NotFound e) {
                    if (!isFailing) {
                        LOG.warn(
                                "Failed to resolve {}; keeping its {} known endpoints: {}",
                                name,
                                known.size(),
                                e.getMessage());
                    }
                    isFailing = true;
                }
                TimeUnit.NANOSECONDS.sleep(pause.toNanos());
            }
        } catch (InterruptedException _) {
            // The watch was closed.
        }
    }

    @Override
    public void close() {
        resolver.close();
    }
}
