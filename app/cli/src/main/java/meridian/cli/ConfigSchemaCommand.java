package meridian.cli;

import meridian.cli.local.Installation;
import meridian.command.BaseCommand;
import meridian.node.ConfigGuide;
import picocli.CommandLine.Command;

@Command(
        description = "Prints the JSON schema of the node configuration, for editors.",
        footer = {"", "Examples:", "  meridian config schema > meridian.schema.json"})
final class ConfigSchemaCommand extends BaseCommand implements Runnable {

    @Override
    public void run() {
        screen.json(ConfigGuide.schema(Installation.of(context).components()));
    }
}
