package meridian.time;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.component.ConsolePage;
import meridian.component.Problem;

/** Clock findings for {@code doctor} and the console, from the documents of {@link TimeDetails}. */
final class TimeOverview {
    static final double MILLIS_PER_SECOND = 1e3;

    private TimeOverview() {}

    static List<Problem> problems(NodeId node, TimeDetails clock, boolean starting) {
        if (clock.outvoted()) {
            return List.of(Problem.warning(
                            "The clock of " + node + " is wrong",
                            "The clocks of most nodes show another time, and the node uses theirs.")
                    .with("meridian time", "on its machine; shows the offset"));
        }
        int servers = clock.sources().size();
        return servers == 0 || starting || clock.boundSeconds() != null
                ? List.of()
                : List.of(Problem.warning(
                                "The clock of " + node + " is not synchronised",
                                "It polls " + Formats.count(servers, "server") + ": " + clock.reason() + ".")
                        .with("meridian time", "on its machine; shows each server"));
    }

    static ConsolePage.Headline headline(List<TimeDetails> all) {
        List<TimeDetails> clocks =
                all.stream().filter(each -> !each.sources().isEmpty()).toList();
        if (clocks.isEmpty()) {
            return new ConsolePage.Headline("", "no time servers; uses the machines' clocks");
        }
        double bound = clocks.stream()
                .mapToDouble(each -> Objects.requireNonNullElse(each.boundSeconds(), 0.0))
                .max()
                .orElse(0);
        List<TimeDetails.Source> sources = clocks.getFirst().sources();
        long agreeing = sources.stream()
                .filter(source -> List.of("chosen", "agrees").contains(source.mark()))
                .count();
        return new ConsolePage.Headline(
                String.format(Locale.ROOT, "± %.1f ms", bound * MILLIS_PER_SECOND),
                agreeing + " of " + Formats.count(sources.size(), "server"));
    }
}
