package meridian.cli;

import meridian.base.Version;
import meridian.command.BaseCommand;
import picocli.CommandLine.Command;

@Command(
        description = "Shows the versions of Meridian and Java.",
        footer = {"", "Examples:", "  meridian version"})
final class VersionCommand extends BaseCommand implements Runnable {
    @Override
    public void run() {
        screen.print("meridian " + Version.MERIDIAN + " (speaks the API of etcd " + Version.ETCD_API + "), Java "
                + Runtime.version());
    }
}
