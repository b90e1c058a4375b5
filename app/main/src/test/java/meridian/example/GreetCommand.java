package meridian.example;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.concurrent.Callable;
import meridian.command.ExitCode;
import meridian.command.LocalNodes;
import meridian.command.Screen;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "greet", description = "Says where greetings can be had.")
final class GreetCommand implements Callable<Integer> {
    @Mixin
    private final LocalNodes nodes;

    private final Screen screen;

    GreetCommand(LocalNodes nodes, Screen screen) {
        this.nodes = nodes;
        this.screen = screen;
    }

    @Override
    public Integer call() {
        nodes.ask("/api/greeting/port", Duration.ofSeconds(5))
                .forEach((node, port) -> screen.say(
                        node + " greets on port " + port.map(JsonNode::asInt).orElseThrow()));
        return ExitCode.OK;
    }
}
