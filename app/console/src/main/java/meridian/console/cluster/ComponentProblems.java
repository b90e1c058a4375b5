package meridian.console.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.component.ComponentStatus;
import meridian.component.ConsolePage;
import meridian.component.Problem;

/**
 * Turns the statuses of components into problems.
 *
 * @param pages by the names of their components
 */
record ComponentProblems(ClusterView view, Map<String, ConsolePage> pages) {
    Stream<Problem> all() {
        List<List<Problem>> byNode = view.up().stream().map(this::of).toList();
        return byNode.stream()
                .flatMap(List::stream)
                .distinct()
                .filter(problem -> !problem.isAdvice() || byNode.stream().allMatch(each -> each.contains(problem)));
    }

    private List<Problem> of(NodeView node) {
        List<Problem> problems = new ArrayList<>();
        node.components().forEach((name, status) -> {
            Optional<ConsolePage> page = Optional.ofNullable(pages.get(name));
            String title = page.map(ConsolePage::title).orElse("The component " + name);
            Stream.concat(ofState(title, node.id(), status).stream(), status.problems().stream())
                    .map(problem ->
                            problem.about(name, page.map(ConsolePage::name).orElse("regions")))
                    .forEach(problems::add);
        });
        return problems;
    }

    /** A node that is down explains missing replicas, and is a problem already. */
    private Optional<Problem> ofState(String title, String node, ComponentStatus status) {
        if (status.state() == ComponentStatus.State.FAILED) {
            return Optional.of(Problem.critical(title + " has failed on " + node, status.summary()));
        }
        return status.state() == ComponentStatus.State.DEGRADED && view.down().isEmpty()
                ? Optional.of(Problem.warning(title + " is degraded on " + node, status.summary()))
                : Optional.empty();
    }
}
