package meridian.cli;

import io.etcd.jetcd.api.DefragmentRequest;
import meridian.command.ClusterConnection;
import meridian.command.RemoteCommand;
import picocli.CommandLine.Command;

@Command(
        description = "Defragments a node's store to free disk space. Reads and writes continue.",
        footer = {"", "Examples:", "  meridian defrag", "  meridian defrag --endpoints 127.0.0.1:2389"})
final class DefragCommand extends RemoteCommand {
    @Override
    protected void run(ClusterConnection session) {
        session.maintenanceWithoutDeadline().defragment(DefragmentRequest.getDefaultInstance());
        screen.print("Defragmented " + session.channel().authority() + ".");
    }
}
