package meridian.edge.command;

import java.util.List;
import java.util.Objects;
import meridian.api.ResourceCommands;
import meridian.command.CommandEntry;
import meridian.command.Text;
import meridian.edge.RoutesKind;
import meridian.server.config.YamlText;

/** All gateway commands, by name. */
public final class EdgeCommands {
    private EdgeCommands() {}

    public static List<CommandEntry> all() {
        return List.of(CommandEntry.group("edge", "Runs and watches gateways, and purges their caches.", () -> below())
                .suggestedFor("gateway", "cdn", "nginx"));
    }

    private static List<CommandEntry> below() {
        return List.of(
                CommandEntry.of("run", () -> new EdgeCommand.Run()),
                CommandEntry.of("check", () -> new EdgeCommand.Check()),
                CommandEntry.of("schema", () -> new EdgeCommand.Schema()),
                CommandEntry.group(
                        "routes",
                        "Manages the routes of applications.",
                        () -> new ResourceCommands<>(RoutesKind.KIND, "edge routes", "shop")
                                .table("NAME", item -> List.of(item.name()))
                                .details((item, screen) -> screen.print(
                                        Text.printableLines(YamlText.writeTyped(Objects.requireNonNull(item.spec())))))
                                .examples("create", "-f routes.yaml")
                                .with()),
                CommandEntry.of("top", () -> new EdgeTopCommand()),
                CommandEntry.of("purge", () -> new CacheCommand.Purge()),
                CommandEntry.of("cached", () -> new CacheCommand.Cached()),
                CommandEntry.of("password", () -> new EdgeCommand.Password()));
    }
}
