package meridian.cli;

import java.util.List;
import meridian.command.BaseCommand;
import meridian.component.Component;
import meridian.node.ConfigGuide;
import picocli.CommandLine.Command;

@Command(
        description = "Prints the JSON schema of the node configuration, for editors.",
        footer = {"", "Examples:", "  meridian config schema > meridian.schema.json"})
final class ConfigSchemaCommand extends BaseCommand implements Runnable {
    private final List<Component<?>> components;

    ConfigSchemaCommand(List<Component<?>> components) {
        this.components = components;
    }

    @Override
    public void run() {
        screen.json(ConfigGuide.schema(components));
    }
}
