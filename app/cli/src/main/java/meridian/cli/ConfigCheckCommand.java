package meridian.cli;

import java.nio.file.Path;
import java.util.List;
import meridian.cli.local.Installation;
import meridian.command.BaseCommand;
import meridian.component.Component;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        description = "Validates a configuration file and reports all errors.",
        footer = {"", "Examples:", "  meridian config check /etc/meridian.yaml"})
final class ConfigCheckCommand extends BaseCommand implements Runnable {
    @Parameters(index = "0", paramLabel = "FILE", description = "The file.")
    private Path file = Path.of("");

    private final List<Component<?>> components = Installation.of(context).components();

    @Override
    public void run() {
        ConfigFile checked = ConfigFile.read(file.toAbsolutePath().normalize(), components, disk);
        screen.print(checked.path() + " is valid.");
    }
}
