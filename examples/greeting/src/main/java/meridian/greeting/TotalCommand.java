package meridian.greeting;

import meridian.command.ClusterCommand;
import meridian.server.Json;
import picocli.CommandLine.Command;

@Command(description = "Shows how many greetings the running nodes have served.")
final class TotalCommand extends ClusterCommand implements Runnable {
    static final String OPERATION = "count-greetings";

    @Override
    public void run() {
        screen.print(remote.with(cluster -> cluster.run(OPERATION, Json.object()))
                .path("total")
                .asText());
    }
}
