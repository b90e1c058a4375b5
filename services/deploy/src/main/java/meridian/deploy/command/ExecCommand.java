package meridian.deploy.command;

import java.util.List;
import java.util.concurrent.Callable;
import meridian.command.ClusterCommand;
import meridian.deploy.StreamApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        description = "Runs a command in an instance that is running, with its volumes.",
        footer = {
            "",
            "The command gets this one's input, and its terminal if it has one.",
            "It ends with this one, which exits with its exit code.",
            "",
            "Examples:",
            "  meridian app exec shop web",
            "  meridian app exec shop web -- tar c /data >data.tar"
        })
final class ExecCommand extends ClusterCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "NAME", description = "The application.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "SERVICE", description = "The service, or one of its instances.")
    private String target = "";

    @Parameters(index = "2..*", paramLabel = "COMMAND", description = "The command, after -- (default: sh).")
    private List<String> command = List.of("sh");

    @Override
    public Integer call() {
        return remote.with(cluster -> {
            String stream = StreamApi.EXEC.send(cluster, new StreamApi.Exec(name, target, command));
            return new RemoteProgram(new RemoteStream(cluster, name, stream), context).run();
        });
    }
}
