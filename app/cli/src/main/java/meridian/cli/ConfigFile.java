package meridian.cli;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Disk;
import meridian.command.Failure;
import meridian.component.Component;
import meridian.node.NodeConfig;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.YamlText;

/** A validated configuration file supplied by the operator. */
public record ConfigFile(Path path, String yaml, NodeConfig config) {
    public static ConfigFile read(Path path, List<Component<?>> components, Disk disk) {
        if (!disk.exists(path)) {
            throw new Failure("There is no configuration file " + path + ".");
        }
        return parse(path, new String(disk.read(path), StandardCharsets.UTF_8), components);
    }

    /** For a file that need not exist yet. */
    public static ConfigFile parse(Path path, String yaml, List<Component<?>> components) {
        try {
            return new ConfigFile(path, yaml, NodeConfig.read(yaml, path.resolveSibling(""), components));
        } catch (InvalidConfigException e) {
            throw new Failure(ConfigProblems.describe(path, e));
        }
    }

    /** Whether it describes one specific node. */
    public boolean namesNode() {
        return YamlText.parse(yaml).get("node").has("id");
    }
}
