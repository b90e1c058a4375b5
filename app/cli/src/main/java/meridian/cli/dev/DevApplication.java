package meridian.cli.dev;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.cli.Cli;
import meridian.cli.ConfigProblems;
import meridian.cli.local.Installation;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Screen;
import meridian.component.Component;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;

/** The application file of {@code meridian dev --app}. */
record DevApplication(Path file, Installation installation, Screen screen, Disk disk) {
    /** Adds the settings that its sections need to the node's configuration. */
    void configure(ObjectNode configuration) {
        Set<String> sections = read().entries().keySet();
        for (Component<?> component : installation.components()) {
            component.resources().stream()
                    .filter(kind -> !Collections.disjoint(sections, kind.sections()))
                    .forEach(kind -> kind.configureDev(
                            configuration, file.toAbsolutePath().normalize().resolveSibling("")));
        }
    }

    /** Returns nothing for a file without a name, which {@code apply} will report. */
    Optional<String> name() {
        Tree name = read().find("name");
        return name.isValue() ? Optional.of(name.text()) : Optional.empty();
    }

    private Tree read() {
        try {
            return YamlText.parseUntrusted(Bytes.wrap(disk.read(file)).toUtf8());
        } catch (InvalidConfigException e) {
            throw new Failure(ConfigProblems.describe(file, e), e);
        }
    }

    /** It gets the environment for its secrets, but not the settings and the credentials, which are for another cluster. */
    void apply(DevPlan plan) {
        String[] arguments = {
            "apply", file.toString(), "--dev", "--data", plan.folder().toString()
        };
        Screen messages = new Screen(screen.err(), screen.err(), screen.command());
        int code = Cli.commandLine(
                        installation,
                        messages,
                        InputStream.nullInputStream(),
                        disk,
                        name -> Machine.variable(name)
                                .filter(_ -> !name.matches("(MERIDIAN|ETCDCTL)_.*|HOME|XDG_CONFIG_HOME")),
                        arguments)
                .execute(arguments);
        if (code != ExitCode.OK) {
            throw new Failure("Failed to apply " + file + ".");
        }
    }
}
