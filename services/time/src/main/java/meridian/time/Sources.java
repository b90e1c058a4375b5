package meridian.time;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.time.ntp.ReferenceInfo;
import meridian.time.ntp.Reply;
import org.jspecify.annotations.Nullable;

/** All time sources, NTP servers and the PTP master, and their combined interval. */
final class Sources {
    private final List<Source> servers;
    private final Optional<Source> ptp;
    private final int quorum;
    private final RateHistory truths = new RateHistory();
    private Rate rate = Rate.UNKNOWN;

    Sources(TimeConfig config) {
        this.servers = config.servers().stream()
                .flatMap(server -> Stream.generate(
                                () -> new Source(name(server), server.pool().isPresent(), "not polled yet"))
                        .limit(server.requested()))
                .toList();
        this.ptp = config.ptp().map(port -> new Source("ptp " + port.card(), false, "no clock announces itself"));
        this.quorum = config.quorum();
    }

    private static String name(TimeConfig.Server server) {
        return server.address() + (server.nts() ? " nts" : server.pool().isPresent() ? " pool" : "");
    }

    /** One per polled server, in configuration order. */
    List<Source> servers() {
        return servers;
    }

    Optional<Source> ptp() {
        return ptp;
    }

    private Stream<Source> all() {
        return Stream.concat(servers.stream(), ptp.stream());
    }

    void take(Source source, @Nullable InetAddress from, Reply.Response response) {
        source.take(from, response, rate);
    }

    void forget() {
        all().forEach(Source::forget);
        forgetRate();
    }

    /** The monotonic clock's past frequency no longer predicts its current one. */
    void forgetRate() {
        truths.forget();
        rate = Rate.UNKNOWN;
    }

    /** Updates the frequency estimate from the current interval. */
    Rate measure(TimeInterval truth) {
        rate = truths.add(truth);
        return rate;
    }

    /**
     * The combined interval of all sources. The PTP master has one vote: it narrows the interval if servers agree with
     * it, and is outvoted if two of them agree on another time.
     */
    Optional<TimeInterval> agreed(long tick) {
        Optional<TimeInterval> byServers = byServers(tick);
        Optional<TimeInterval> byPtp = ptp.flatMap(source -> source.span(tick, rate));
        if (byServers.isEmpty() || byPtp.isEmpty()) {
            return byServers.or(() -> byPtp);
        }
        Optional<TimeInterval> byBoth = byServers.get().meet(byPtp.get());
        return byBoth.isEmpty() && agreeing(byServers.get()).size() > 1 ? byServers : byBoth;
    }

    /** The same, from NTP servers only. */
    Optional<TimeInterval> byServers(long tick) {
        List<TimeInterval> spans = servers.stream()
                .flatMap(source -> source.span(tick, rate).stream())
                .toList();
        return Selection.agreed(spans, quorum);
    }

    private List<Source> agreeing(TimeInterval truth) {
        return all().filter(source -> agrees(source, truth)).toList();
    }

    boolean isOutvoted(Source source, long tick) {
        return agreed(tick)
                .filter(truth -> source.span(tick, rate).isPresent() && !agrees(source, truth))
                .isPresent();
    }

    private boolean agrees(Source source, TimeInterval truth) {
        return source.span(truth.tick(), rate).flatMap(truth::meet).isPresent();
    }

    /** The most accurate of the agreeing sources. */
    private Optional<Source> best(TimeInterval truth) {
        return agreeing(truth).stream()
                .min(Comparator.comparingLong(
                        source -> source.span(truth.tick(), rate).orElseThrow().width()));
    }

    /**
     * The reference data that we serve: that of the best source, and a leap second if most agreeing sources announce
     * it.
     */
    Optional<ReferenceInfo> lineage(TimeInterval truth) {
        return best(truth).flatMap(Source::lineage).map(lineage -> lineage.with(leap(truth)));
    }

    private Leap leap(TimeInterval truth) {
        List<Leap> announced = agreeing(truth).stream()
                .flatMap(source -> source.leap().stream())
                .toList();
        return Stream.of(Leap.SECOND_INSERTED, Leap.SECOND_DELETED)
                .filter(leap -> 2 * Collections.frequency(announced, leap) > announced.size())
                .findFirst()
                .orElse(Leap.NONE);
    }

    String agreement(TimeInterval truth) {
        long responding = responding(truth.tick());
        return responding == 1
                ? "1 of 1 responding " + noun() + "s"
                : agreeing(truth).size() + " of " + responding + " responding " + noun() + "s agree";
    }

    String disagreement(long tick) {
        long responding = responding(tick);
        if (responding == 0) {
            return "no " + noun() + " responds";
        }
        return responding < quorum
                ? "only " + responding + " of the " + quorum + " required servers respond"
                : "too few of " + responding + " responding " + noun() + "s agree";
    }

    private long responding(long tick) {
        return all().filter(source -> source.span(tick, rate).isPresent()).count();
    }

    private String noun() {
        return ptp.isPresent() ? "source" : "server";
    }

    /** @param polls each source's polling interval */
    List<TimeStatus.SourceStatus> status(List<Duration> polls, Optional<TimeInterval> truth, TrueTime.Moment moment) {
        List<TimeStatus.SourceStatus> statuses = new ArrayList<>();
        Iterator<Duration> pauses = polls.iterator();
        all().forEach(source -> statuses.add(source.status(mark(source, truth), pauses.next(), rate, moment)));
        return statuses;
    }

    private TimeStatus.Mark mark(Source source, Optional<TimeInterval> truth) {
        if (truth.isEmpty() || source.span(truth.get().tick(), rate).isEmpty()) {
            return TimeStatus.Mark.UNUSABLE;
        }
        if (!agrees(source, truth.get())) {
            return TimeStatus.Mark.LIES;
        }
        boolean chosen = best(truth.get()).filter(best -> best == source).isPresent();
        return chosen ? TimeStatus.Mark.CHOSEN : TimeStatus.Mark.AGREES;
    }
}
