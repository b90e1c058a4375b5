package meridian.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import meridian.base.Disk;
import meridian.command.ExitCode;
import meridian.command.Screen;
import meridian.component.Component;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "check",
        description = "Validates a configuration file and reports all errors.",
        footer = {"", "Examples:", "  meridian config check /etc/meridian.yaml"})
final class ConfigCheckCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "FILE", description = "The file.")
    private Path file = Path.of("");

    private final List<Component<?>> components;
    private final Screen screen;
    private final Disk disk;

    ConfigCheckCommand(List<Component<?>> components, Screen screen, Disk disk) {
        this.components = components;
        this.screen = screen;
        this.disk = disk;
    }

    @Override
    public Integer call() {
        ConfigFile checked = ConfigFile.read(file.toAbsolutePath().normalize(), components, disk);
        screen.print(checked.path() + " is valid.");
        return ExitCode.OK;
    }
}
