package meridian.edge.service;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.edge.balance.Balancer;
import meridian.edge.balance.Endpoint;
import org.jspecify.annotations.Nullable;

/** Immutable snapshot of the endpoints that may receive requests. */
final class ActiveEndpoints {
    static final ActiveEndpoints EMPTY = new ActiveEndpoints(List.of(), null);

    /** How often the balancer is consulted before the least busy endpoint is taken. */
    private static final int ASKS = 3;

    private final List<ServiceEndpoint> serving;
    private final Map<Endpoint, ServiceEndpoint> byEndpoint;
    private final @Nullable Balancer balancer;

    ActiveEndpoints(List<ServiceEndpoint> serving, @Nullable Balancer balancer) {
        this.serving = List.copyOf(serving);
        this.byEndpoint =
                serving.stream().collect(Collectors.toUnmodifiableMap(ServiceEndpoint::endpoint, Function.identity()));
        this.balancer = balancer;
    }

    boolean isEmpty() {
        return balancer == null;
    }

    List<ServiceEndpoint> serving() {
        return serving;
    }

    /** Reserves a request slot at an endpoint, at a tried one only if all others are full; null if all are full. */
    @Nullable
    ServiceEndpoint enter(int hash, List<Endpoint> tried, int requestsMax) {
        if (balancer == null) {
            return null;
        }
        int next = hash;
        for (int i = 0; i < ASKS; i++) {
            Endpoint endpoint = balancer.choose(next);
            ServiceEndpoint member = tried.contains(endpoint) ? null : byEndpoint.get(endpoint);
            if (member != null && member.enter(requestsMax)) {
                return member;
            }
            next = HashKey.mix(next + 1);
        }
        ServiceEndpoint fresh = enterLeastBusy(tried, false, requestsMax);
        return fresh != null || tried.isEmpty() ? fresh : enterLeastBusy(tried, true, requestsMax);
    }

    private @Nullable ServiceEndpoint enterLeastBusy(List<Endpoint> tried, boolean again, int requestsMax) {
        ServiceEndpoint least = null;
        for (ServiceEndpoint member : serving) {
            boolean isLess = least == null
                    || member.endpoint().inFlight() < least.endpoint().inFlight();
            if (isLess && tried.contains(member.endpoint()) == again) {
                least = member;
            }
        }
        return least != null && least.enter(requestsMax) ? least : null;
    }
}
