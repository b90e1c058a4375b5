package meridian.console.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import meridian.command.BaseCommand;
import meridian.command.Failure;
import meridian.command.LocalNodes;
import meridian.command.WebBrowser;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Opens the web console of a local node.",
        footer = {"", "Examples:", "  meridian ui", "  meridian ui --no-open      only print the URL"})
public final class UiCommand extends BaseCommand implements Runnable {
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(2);

    @Mixin
    private final LocalNodes nodes = context.localNodes();

    @Option(names = "--no-open", description = "Print the URL without opening a browser.")
    private boolean isOnlyPrinted;

    @Override
    public void run() {
        String address = nodes.request("/status", RESPONSE_MAX).entrySet().stream()
                .flatMap(node -> node.getValue().stream().flatMap(status -> address(node, status).stream()))
                .findFirst()
                .orElseThrow(() -> new Failure("None of this machine's nodes responds: start them (./meridian up)."));
        screen.print(address);
        if (!isOnlyPrinted && !WebBrowser.open(address)) {
            screen.remark("No browser could be opened.");
        }
    }

    private static Optional<String> address(Map.Entry<String, Optional<JsonNode>> node, JsonNode status) {
        return status.path("members")
                .valueStream()
                .filter(member -> member.path("id").asText().equals(node.getKey()))
                .map(member -> member.path("metrics").asText() + "/")
                .findFirst();
    }
}
