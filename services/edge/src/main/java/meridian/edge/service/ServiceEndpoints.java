package meridian.edge.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.edge.balance.Balancer;
import meridian.edge.balance.Endpoint;
import meridian.edge.balance.EndpointInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All endpoints of a service. Each change publishes a new {@link ActiveEndpoints}, which is all that event loops read.
 */
final class ServiceEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceEndpoints.class);
    private static final int ALL = 100;

    private final String service;
    private final Ticker ticker;
    private final Randomness randomness;
    private ServiceConfig config;
    private OutlierDetector detector;
    private long compared;
    private boolean panicking;
    private Runnable onAvailable = () -> {};

    /** Removed endpoints that may still have requests in flight. */
    private final List<Endpoint> removed = new ArrayList<>();

    private volatile List<ServiceEndpoint> all = List.of();
    private volatile Set<String> regions = Set.of();
    private volatile ActiveEndpoints activeEndpoints = ActiveEndpoints.EMPTY;

    ServiceEndpoints(String service, ServiceConfig config, Ticker ticker, Randomness randomness) {
        this.service = service;
        this.config = config;
        this.ticker = ticker;
        this.randomness = randomness;
        this.detector = new OutlierDetector(config.detector());
        this.compared = ticker.nanos();
    }

    ActiveEndpoints activeEndpoints() {
        return activeEndpoints;
    }

    List<ServiceEndpoint> all() {
        return all;
    }

    Set<String> regions() {
        return regions;
    }

    /** The listener is called after each change that leaves an endpoint for requests. */
    synchronized void onAvailable(Runnable listener) {
        onAvailable = listener;
    }

    synchronized boolean uses(Address address) {
        return Stream.concat(
                        all.stream().map(ServiceEndpoint::endpoint),
                        removed.stream().filter(each -> each.inFlight() > 0))
                .anyMatch(each -> each.place().address().equals(address));
    }

    synchronized boolean isPanicking() {
        return panicking;
    }

    /** Remaining endpoints keep their state. */
    synchronized void configure(ServiceConfig newConfig, List<EndpointInfo> places) {
        config = newConfig;
        detector = new OutlierDetector(newConfig.detector());
        if (newConfig.health().isEmpty()) {
            all.forEach(ServiceEndpoint::trusted);
        }
        place(places);
    }

    synchronized void place(List<EndpointInfo> places) {
        Map<Address, ServiceEndpoint> known = new LinkedHashMap<>();
        all.forEach(member -> known.put(member.endpoint().place().address(), member));
        boolean isJoining = places.stream().anyMatch(place -> known.containsKey(place.address()));
        Map<Address, ServiceEndpoint> next = new LinkedHashMap<>();
        for (EndpointInfo place : places) {
            next.computeIfAbsent(
                    place.address(),
                    address -> Optional.ofNullable(known.get(address))
                            .map(member -> member.placed(place))
                            .orElseGet(() -> add(place, isJoining)));
        }
        removed.removeIf(each -> each.inFlight() == 0);
        all.stream()
                .filter(member -> !next.containsKey(address(member)))
                .forEach(member -> removed.add(member.endpoint()));
        all = List.copyOf(next.values());
        regions = places.stream().map(EndpointInfo::region).collect(Collectors.toUnmodifiableSet());
        arrange();
    }

    /**
     * An endpoint that joins others must first pass a health check; if all are new they are assumed healthy, or none
     * could serve.
     */
    private ServiceEndpoint add(EndpointInfo place, boolean isJoining) {
        boolean isBelieved = config.health().isEmpty() || !isJoining;
        return new ServiceEndpoint(new Endpoint(place, config.balance().decay()), place, isBelieved);
    }

    synchronized void change(Endpoint endpoint, Consumer<ServiceEndpoint> change) {
        ServiceEndpoint member = all.stream()
                .filter(one -> one.endpoint() == endpoint)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        endpoint.place().address() + " is not an endpoint of the service " + service + " any more"));
        change.accept(member);
        arrange();
    }

    /** @param why the error, or null if it is healthy */
    synchronized void checked(ServiceEndpoint member, HealthConfig health, @Nullable String why) {
        if (!member.checked(why == null, health)) {
            return;
        }
        if (why == null) {
            LOG.info("{} of {} is healthy", address(member), service);
        } else {
            LOG.warn("{} of {} is unhealthy: {}", address(member), service, why);
        }
        arrange();
    }

    /**
     * Ends expired ejections and starts new ones.
     *
     * @return the time of the next run
     */
    synchronized long maintain(long now) {
        boolean isChanged = false;
        for (ServiceEndpoint member : all) {
            isChanged |= member.returns(now);
        }
        List<OutlierDetector.Suspect> suspects = new ArrayList<>(detector.silent(all));
        long interval = config.detector().interval().toNanos();
        if (now - compared >= interval) {
            compared = now;
            suspects.addAll(detector.worse(all));
        }
        for (OutlierDetector.Suspect suspect : suspects) {
            isChanged |= eject(suspect, now);
        }
        if (isChanged) {
            arrange();
        }
        long next = compared + interval;
        for (ServiceEndpoint member : all) {
            next = member.isEjected() && member.ejectedUntil() - next < 0 ? member.ejectedUntil() : next;
        }
        return next;
    }

    private boolean eject(OutlierDetector.Suspect suspect, long now) {
        ServiceEndpoint member = suspect.member();
        long ejected = all.stream().filter(ServiceEndpoint::isEjected).count();
        if (member.isEjected() || ejected >= config.detector().most(all.size())) {
            return false;
        }
        member.eject(now, config.detector().time(), config.detector().timeMax());
        Duration time = Duration.ofNanos(member.ejectedUntil() - now);
        LOG.warn("{} of {} is ejected for {} s: {}", address(member), service, time.toSeconds(), suspect.why());
        return true;
    }

    private void arrange() {
        List<ServiceEndpoint> open =
                all.stream().filter(member -> !member.isDrained()).toList();
        List<ServiceEndpoint> serving =
                open.stream().filter(ServiceEndpoint::serves).toList();
        int panicPercent = config.health().map(HealthConfig::panicPercent).orElse(0);
        boolean isPanic = !open.isEmpty() && (serving.isEmpty() || serving.size() * ALL < panicPercent * open.size());
        if (isPanic && !panicking) {
            LOG.error(
                    "Only {} of {} endpoints of {} are healthy: requests go to all of them until more are",
                    serving.size(),
                    open.size(),
                    service);
        }
        panicking = isPanic;
        lineUp(isPanic ? open : serving);
    }

    private void lineUp(List<ServiceEndpoint> serving) {
        List<ServiceEndpoint> weighty = serving.stream()
                .filter(member -> member.endpoint().place().weight() > 0)
                .toList();
        List<ServiceEndpoint> chosen = weighty.isEmpty() ? serving : weighty;
        if (chosen.isEmpty()) {
            activeEndpoints = ActiveEndpoints.EMPTY;
            return;
        }
        List<ServiceEndpoint> before = activeEndpoints.serving();
        long now = ticker.nanos();
        chosen.stream()
                .filter(member -> !before.isEmpty() && !before.contains(member))
                .forEach(member -> member.endpoint().joined(now));
        Balancer balancer = config.balance()
                .over(chosen.stream().map(ServiceEndpoint::endpoint).toList(), ticker, randomness);
        activeEndpoints = new ActiveEndpoints(chosen, balancer);
        onAvailable.run();
    }

    private static Address address(ServiceEndpoint member) {
        return member.endpoint().place().address();
    }
}
