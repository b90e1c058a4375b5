package meridian.cli;

import io.etcd.jetcd.api.DefragmentRequest;
import java.util.concurrent.Callable;
import meridian.command.ExitCode;
import meridian.command.Remote;
import meridian.command.Screen;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "defrag",
        description = "Defragments a node's store to free disk space. Reads and writes continue.",
        footer = {"", "Examples:", "  meridian defrag", "  meridian defrag --endpoints 127.0.0.1:2389"})
final class DefragCommand implements Callable<Integer> {
    @Mixin
    private final Remote remote;

    private final Screen screen;

    DefragCommand(Remote remote, Screen screen) {
        this.remote = remote;
        this.screen = screen;
    }

    @Override
    public Integer call() {
        return remote.with(session -> {
            session.maintenanceWithoutDeadline().defragment(DefragmentRequest.getDefaultInstance());
            screen.print("Defragmented " + session.channel().authority() + ".");
            return ExitCode.OK;
        });
    }
}
