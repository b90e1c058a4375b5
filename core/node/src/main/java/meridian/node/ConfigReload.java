package meridian.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.component.ComponentStatus;
import meridian.component.Problem;
import meridian.component.Reloadable;
import meridian.component.RunningComponent;
import meridian.server.ReloadedFiles;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;
import meridian.store.GroupControl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the node's configuration file: applies reloadable changes, and reports those that need a restart. */
final class ConfigReload implements RunningComponent {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigReload.class);
    private static final List<String> LIVE = List.of("log.level", "store.quota-bytes", "store.compaction-retention");

    private final NodeConfig started;
    private final Path file;
    private final GroupControl store;
    private final Map<String, RunningComponent> components;
    private final ReloadedFiles<String> error;
    private String applied;

    ConfigReload(
            NodeConfig started, Path file, GroupControl store, Map<String, RunningComponent> components, Disk disk) {
        this.started = started;
        this.file = file;
        this.store = store;
        this.components = components;
        this.applied = started.text();
        this.error = ReloadedFiles.open("the configuration", List.of(file), disk, contents -> {
            String found = Optional.ofNullable(contents.byFile().get(file))
                    .map(Bytes::toUtf8)
                    .map(this::apply)
                    .orElse(file + " cannot be read");
            if (!found.isEmpty()) {
                LOG.warn("{}", found);
            }
            return found;
        });
    }

    /** Returns a message for the operator. */
    private String apply(String text) {
        if (text.equals(applied) && text.equals(started.text())) {
            return "";
        }
        try {
            NodeConfig next = NodeConfig.read(text, file.toAbsolutePath().resolveSibling(""), started.componentTypes());
            if (!next.node().id().equals(started.node().id()) || text.isBlank()) {
                return file + " no longer describes this node, and was not applied";
            }
            Logs.setLevel(next.log().level());
            store.reload(next.store().limits());
            next.components()
                    .forEach(each -> Optional.ofNullable(
                                    components.get(each.component().name()))
                            .ifPresent(each::reload));
            applied = text;
        } catch (InvalidConfigException e) {
            // The error may quote a secret, and all users can see the status.
            return "not applied, and the next start would fail: meridian config check " + file;
        }
        List<String> waiting = changedKeys(YamlText.parse(started.text()), YamlText.parse(text))
                .filter(key -> !LIVE.contains(key) && !(components.get(key.split("\\.", 2)[0]) instanceof Reloadable))
                .toList();
        return waiting.isEmpty() ? "" : "restart the node to apply " + String.join(", ", waiting);
    }

    /** Returns the paths of the values that differ. */
    private static Stream<String> changedKeys(Tree before, Tree after) {
        if (before.isValue() || before.isList() || after.isValue() || after.isList()) {
            return before.json().equals(after.json()) ? Stream.empty() : Stream.of(after.path());
        }
        return Stream.concat(before.entries().keySet().stream(), after.entries().keySet().stream())
                .distinct()
                .flatMap(key -> changedKeys(before.get(key), after.get(key)));
    }

    @Override
    public Optional<ComponentStatus> status() {
        return Optional.of(error.current())
                .filter(text -> !text.isEmpty())
                .map(text -> new ComponentStatus(ComponentStatus.State.READY, text)
                        .with(Problem.warning(
                                "The configuration of " + started.node().id() + " has changed", text)));
    }

    @Override
    public void close() {
        error.close();
    }
}
