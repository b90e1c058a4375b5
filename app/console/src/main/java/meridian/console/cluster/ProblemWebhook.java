package meridian.console.cluster;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import meridian.base.Disk;
import meridian.component.ConsolePage;
import meridian.component.Problem;
import meridian.server.AlertMessage;
import meridian.server.EndpointClient;
import meridian.server.HttpEndpoint;
import meridian.server.Refusal;

/**
 * Sends the problems that {@code doctor} shows to a webhook. The sender is the first of the nodes that respond, not the leader, since
 * the loss of the majority must be reported too.
 */
public final class ProblemWebhook implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final EndpointClient client;
    private final ProblemTracker tracker;
    private final Map<String, ConsolePage> pages;

    public ProblemWebhook(HttpEndpoint endpoint, Duration delay, Map<String, ConsolePage> pages, Disk disk) {
        this.client = new EndpointClient(endpoint, disk);
        this.tracker = new ProblemTracker(delay);
        this.pages = pages;
    }

    /** Sends what is due. Only one thread may call it. */
    public void report(ClusterView view) throws InterruptedException {
        boolean isSender = view.up().stream().allMatch(node -> node.id().compareTo(view.seenFrom()) >= 0);
        for (ProblemTracker.Tracked each : tracker.due(Problems.in(view, pages), isSender, view.at())) {
            Problem problem = each.problem();
            AlertMessage message = new AlertMessage(
                    Map.of(
                            "alertname", "MeridianProblem",
                            "cluster", view.cluster(),
                            "component", problem.component(),
                            "severity", problem.severity().name().toLowerCase(Locale.ROOT)),
                    problem.title() + (each.isReported() ? "." : ". " + problem.text()),
                    each.firstMillis(),
                    each.isReported() ? OptionalLong.of(each.lastMillis()) : OptionalLong.empty());
            try {
                client.send("POST", "", message.forWebhook("console", each.key(), view.cluster()), TIMEOUT);
            } catch (IOException e) {
                throw new Refusal(UNAVAILABLE, "Failed to send to console.webhook: " + e.getMessage(), e);
            }
            tracker.sent(each);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
