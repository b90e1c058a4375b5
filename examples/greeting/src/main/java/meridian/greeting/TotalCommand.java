package meridian.greeting;

import java.util.concurrent.Callable;
import meridian.command.Remote;
import meridian.command.Screen;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(name = "greetings", description = "Shows how many greetings the running nodes have served.")
final class TotalCommand implements Callable<Integer> {
    static final String OPERATION = "count-greetings";

    @Mixin
    private final Remote remote;

    private final Screen screen;

    TotalCommand(Remote remote, Screen screen) {
        this.remote = remote;
        this.screen = screen;
    }

    @Override
    public Integer call() {
        screen.print(remote.with(cluster -> cluster.run(OPERATION, Json.object()))
                .path("total")
                .asText());
        return ExitCode.OK;
    }
}
