package meridian.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Version;
import meridian.cli.local.StatusCommand;
import meridian.command.BaseCommand;
import meridian.command.ClusterCommand;
import meridian.command.Failure;
import meridian.command.LocalNodes;
import meridian.node.ClusterApi;
import meridian.store.log.FeatureLevel;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Commands to run before and after a rolling upgrade. */
final class UpgradeCommand {
    private UpgradeCommand() {}

    /** Uses only the status page, which all versions have. */
    @Command(
            description = "Checks whether this machine's node can be restarted with this version now.",
            footer = {
                "",
                "Run the new version's command against the old node. It reads the configuration as the new node would.",
                "",
                "Examples:",
                "  meridian upgrade check --config /etc/meridian/meridian.yaml"
            })
    static final class Check extends BaseCommand implements Runnable {
        private static final Duration RESPONSE_MAX = Duration.ofSeconds(10);

        @Mixin
        private final LocalNodes nodes = context.localNodes();

        @Override
        public void run() {
            List<String> all = new ArrayList<>();
            nodes.request("/status", RESPONSE_MAX).forEach((id, status) -> {
                status.map(Check::blockers)
                        .orElse(List.of("it does not respond"))
                        .forEach(each -> all.add(id + ": " + each));
                status.ifPresent(
                        known -> screen.print(id + " (" + known.path("role").asText() + "): from "
                                + known.path("version").asText() + " at feature level "
                                + known.path("featureLevel").asInt() + " to " + Version.MERIDIAN + ", which supports "
                                + FeatureLevel.NEWEST));
            });
            if (!all.isEmpty()) {
                throw new Failure("Not now:\n  " + String.join("\n  ", all));
            }
            screen.print("Go ahead: one node at a time, the leader last.");
        }

        static List<String> blockers(JsonNode status) {
            List<String> found = new ArrayList<>();
            if (status.path("featureLevel").asInt() > FeatureLevel.NEWEST) {
                found.add("an upgrade to a newer version was finished: this one would not start");
            }
            if (status.path("leader").asText().isEmpty()) {
                found.add("it has no leader");
            }
            status.path("alarms").forEach(alarm -> found.add("it has the active alarm " + alarm.asText()));
            List<String> reached = status.path("links")
                    .valueStream()
                    .filter(link -> link.path("connected").asBoolean())
                    .map(link -> link.path("peer").asText())
                    .toList();
            status.path("members").findValuesAsText("id").stream()
                    .filter(id -> !id.equals(status.path("id").asText()) && !reached.contains(id))
                    .forEach(id -> found.add("it does not reach " + id + ", so its restart could cost the quorum"));
            found.addAll(StatusCommand.outOfSync(status));
            return found;
        }
    }

    @Command(
            description = "Enables the new features of the version that all nodes run. Cannot be undone.",
            footer = {"", "Examples:", "  meridian upgrade finish"})
    static final class Finish extends ClusterCommand implements Runnable {
        @Override
        public void run() {
            screen.print("The cluster uses feature level "
                    + remote.with(cluster -> ClusterApi.FINISH_UPGRADE.send(cluster)) + ".");
        }
    }
}
