package meridian.cli;

import java.util.List;
import java.util.concurrent.Callable;
import meridian.command.ExitCode;
import meridian.command.Screen;
import meridian.component.Component;
import meridian.node.ConfigGuide;
import picocli.CommandLine.Command;

@Command(
        name = "schema",
        description = "Prints the JSON schema of the node configuration, for editors.",
        footer = {"", "Examples:", "  meridian config schema > meridian.schema.json"})
final class ConfigSchemaCommand implements Callable<Integer> {
    private final List<Component<?>> components;
    private final Screen screen;

    ConfigSchemaCommand(List<Component<?>> components, Screen screen) {
        this.components = components;
        this.screen = screen;
    }

    @Override
    public Integer call() {
        screen.json(ConfigGuide.schema(components));
        return ExitCode.OK;
    }
}
