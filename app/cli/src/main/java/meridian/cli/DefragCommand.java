package meridian.cli;

import io.etcd.jetcd.api.DefragmentRequest;
import java.util.concurrent.Callable;
import meridian.command.ClusterCommand;
import meridian.command.ExitCode;
import picocli.CommandLine.Command;

@Command(
        description = "Defragments a node's store to free disk space. Reads and writes continue.",
        footer = {"", "Examples:", "  meridian defrag", "  meridian defrag --endpoints 127.0.0.1:2389"})
final class DefragCommand extends ClusterCommand implements Callable<Integer> {
    @Override
    public Integer call() {
        return remote.with(session -> {
            session.maintenanceWithoutDeadline().defragment(DefragmentRequest.getDefaultInstance());
            screen.print("Defragmented " + session.channel().authority() + ".");
            return ExitCode.OK;
        });
    }
}
