package meridian.cli;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.command.Text;
import meridian.component.Impact;
import meridian.component.Impact.Availability;
import meridian.component.Impact.Loss;
import meridian.component.ImpactReport;
import meridian.component.Problem;

/** The advice of {@code doctor} about the failure of one region. */
record RegionAdvice(ImpactReport report, String region) {
    private static final int NAMES_MAX = 5;

    /** Empty if the failure would have no impact. */
    Stream<Problem> problems() {
        String text = Stream.of(
                        sentence("Would stop", each -> each.availability() == Availability.STOPS),
                        sentence("Would lose data", each -> each.loss() == Loss.DATA),
                        sentence("Could lose recent writes", each -> each.loss() == Loss.RECENT_WRITES),
                        sentence(
                                "Unknown",
                                each -> each.availability() == Availability.UNKNOWN || each.loss() == Loss.UNKNOWN))
                .flatMap(each -> each)
                .collect(Collectors.joining(" "));
        return text.isEmpty()
                ? Stream.empty()
                : Stream.of(Problem.advice("Resources are at risk if region " + region + " fails", Text.printable(text))
                        .with("meridian region list", "Shows each resource and the reason."));
    }

    private Stream<String> sentence(String label, Predicate<Impact> wanted) {
        List<String> names = report.groups().stream()
                .filter(group -> group.region().equals(region) && wanted.test(group.impact()))
                .flatMap(group -> group.resources().stream())
                .toList();
        String end = names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more." : ".";
        return names.isEmpty()
                ? Stream.empty()
                : Stream.of(names.stream().limit(NAMES_MAX).collect(Collectors.joining(", ", label + ": ", end)));
    }
}
