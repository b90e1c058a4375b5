package meridian.paxos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One request to all acceptors, and their responses so far. */
final class Round {
    private final Configuration configuration;
    private final Map<AcceptorId, Response> granted = new LinkedHashMap<>();
    private final List<AcceptorId> failed = new ArrayList<>(0);
    private Response.@Nullable Conflict conflict;

    Round(Configuration configuration) {
        this.configuration = configuration;
    }

    void add(AcceptorId from, Response response) {
        switch (response) {
            case Response.Found _, Response.Done _, Response.Keys _ -> granted.put(from, response);
            case Response.Unavailable _ -> failed.add(from);
            case Response.Conflict refusal -> {
                failed.add(from);
                conflict = refusal;
            }
        }
    }

    boolean hasQuorum() {
        return configuration.isQuorum(granted::containsKey);
    }

    boolean hasAll() {
        return granted.size() == configuration.all().size();
    }

    /** One conflict is enough: the response that could outvote it may be from a lost region. */
    boolean isOver() {
        return conflict != null
                || granted.size() + failed.size() == configuration.all().size()
                || !configuration.isQuorum(each -> !failed.contains(each));
    }

    Optional<Response.Conflict> conflict() {
        return Optional.ofNullable(conflict);
    }

    <T extends Response> Stream<T> responses(Class<T> kind) {
        return granted.values().stream().map(kind::cast);
    }

    /**
     * The state of the highest ballot. If no acceptor has one it is absent, and its history is unknown up to the
     * highest floor.
     */
    RegisterState newest() {
        return responses(Response.Found.class)
                .max(Comparator.comparing(Response.Found::accepted)
                        .thenComparing(found -> found.state().since()))
                .orElseThrow()
                .state();
    }

    /** The content that a quorum has accepted at one ballot, or that is absent on a quorum. */
    Optional<Content> agreed() {
        return responses(Response.Found.class)
                .filter(one -> configuration.isQuorum(each -> granted.get(each) instanceof Response.Found other
                        && other.accepted().equals(one.accepted())))
                .findFirst()
                .map(found -> found.state().content());
    }
}
