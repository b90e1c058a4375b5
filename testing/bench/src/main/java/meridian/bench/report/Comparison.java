package meridian.bench.report;

import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * One system compared with others, measure by measure. Ratios use only numbers of the same round, which the machine's
 * state affected alike.
 *
 * @param peers the systems to compare with; most goals refer to the first
 */
public record Comparison(String subject, List<String> peers, List<Measure> measures, List<Sample> samples) {
    public Comparison {
        peers = List.copyOf(peers);
        measures = List.copyOf(measures);
        samples = List.copyOf(samples);
    }

    /** The systems that were measured, the subject first. */
    List<String> systems() {
        return Stream.concat(Stream.of(subject), peers.stream())
                .filter(system ->
                        samples.stream().anyMatch(sample -> sample.system().equals(system)))
                .toList();
    }

    /** The samples of a measure for one system, round by round. */
    List<Sample> samples(Measure measure, String system) {
        return samples.stream()
                .filter(sample -> sample.measure().equals(measure.name()))
                .filter(sample -> sample.system().equals(system))
                .toList();
    }

    /** The subject's value divided by the peer's, for every round that has both. */
    List<Double> ratios(Measure measure, String peer) {
        List<Sample> local = samples(measure, subject);
        List<Sample> remote = samples(measure, peer);
        return local.stream()
                .flatMap(our -> remote.stream()
                        .filter(their -> their.round() == our.round() && their.value() > 0)
                        .map(their -> our.value() / their.value()))
                .toList();
    }

    Optional<Spread> ratio(Measure measure, String peer) {
        return Spread.of(ratios(measure, peer));
    }

    Optional<Spread> values(Measure measure, String system) {
        return Spread.of(samples(measure, system).stream().map(Sample::value).toList());
    }

    /** The median of a metric over the rounds. */
    Optional<Double> metric(Measure measure, String system, ToDoubleFunction<LoadResults> metric) {
        List<Double> metrics = samples(measure, system).stream()
                .flatMap(sample -> sample.load().stream())
                .map(metric::applyAsDouble)
                .toList();
        return Spread.of(metrics).map(Spread::median);
    }

    /** The goal that a measure has next to this peer. */
    public Goal goal(Measure measure, String peer) {
        return peer.equals(peers.getFirst())
                ? measure.goal()
                : measure.otherGoals().getOrDefault(peer, new Goal.None());
    }

    /** Whether the medians reach the goal; empty without a goal, or if one of the systems was not measured. */
    Optional<Boolean> reached(Measure measure, String peer) {
        Optional<Spread> value = values(measure, subject);
        return ratio(measure, peer)
                .flatMap(ratio -> value.flatMap(our -> goal(measure, peer).reachedBy(ratio.median(), our.median())));
    }

    long errors(Measure measure, String system) {
        return samples(measure, system).stream()
                .flatMap(sample -> sample.load().stream())
                .mapToLong(LoadResults::errorCount)
                .sum();
    }
}
