package meridian.paxos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Verdict;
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
                        .thenComparingLong(this::copiesOf)
                        .thenComparing(found -> found.state().since()))
                .orElseThrow()
                .state();
    }

    /** The content that a quorum has accepted at one ballot, or that is absent on a quorum. */
    Optional<Content> agreed() {
        return responses(Response.Found.class)
                .filter(one -> configuration.isQuorum(
                        each -> granted.get(each) instanceof Response.Found other && isSame(one, other)))
                .findFirst()
                .map(found -> found.state().content());
    }

    private static boolean isSame(Response.Found one, Response.Found other) {
        return one.accepted().equals(other.accepted())
                && one.state().content().equals(other.state().content());
    }

    private long copiesOf(Response.Found one) {
        return responses(Response.Found.class)
                .filter(other -> isSame(one, other))
                .count();
    }

    /** A ballot has one value. If acceptors report several, one of them is corrupt, and only a further response shows which. */
    boolean isConclusive() {
        return hasQuorum() && (hasAll() || !isContradictory() || agreed().isPresent());
    }

    private boolean isContradictory() {
        return responses(Response.Found.class)
                .anyMatch(one -> responses(Response.Found.class)
                        .anyMatch(other -> one.accepted().equals(other.accepted()) && !isSame(one, other)));
    }

    /** Compares the acceptors that have the highest ballot. The others are only behind. */
    Verdict verdict() {
        Ballot highest =
                responses(Response.Found.class).map(Response.Found::accepted).reduce(Ballot.NONE, Ballot::max);
        Map<String, Content> contents = new HashMap<>();
        granted.forEach((acceptor, response) -> {
            if (response instanceof Response.Found found && found.accepted().equals(highest)) {
                contents.put(acceptor.node().name(), found.state().content());
            }
        });
        return Verdict.of(
                contents,
                configuration.acceptors().stream()
                        .map(each -> each.node().name())
                        .toList());
    }
}
