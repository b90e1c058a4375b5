package meridian.cli;

import meridian.cli.local.Installation;
import meridian.command.BaseCommand;
import meridian.node.ConfigGuide;
import picocli.CommandLine.Command;

@Command(
        description = "Prints the reference of all settings, in Markdown.",
        footer = {"", "Examples:", "  meridian config docs | less"})
final class ConfigDocsCommand extends BaseCommand implements Runnable {
    @Override
    public void run() {
        screen.print(ConfigGuide.markdown(Installation.of(context).components()).strip());
    }
}
