package meridian.cli;

import java.util.concurrent.Callable;
import meridian.base.Version;
import meridian.command.ExitCode;
import meridian.command.Screen;
import picocli.CommandLine.Command;

@Command(
        name = "version",
        description = "Shows the versions of Meridian and Java.",
        footer = {"", "Examples:", "  meridian version"})
final class VersionCommand implements Callable<Integer> {
    private final Screen screen;

    VersionCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        screen.print("meridian " + Version.MERIDIAN + " (speaks the API of etcd " + Version.ETCD_API + "), Java "
                + Runtime.version());
        return ExitCode.OK;
    }
}
