package meridian.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.backup.command.BackupCommands;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import meridian.component.Component;
import meridian.component.ConsolePage;
import meridian.component.NodeContext;
import meridian.component.Production;
import meridian.component.RunningComponent;
import meridian.s3.StorageLocation;
import meridian.server.config.Fields;

/** Backups on a schedule. */
public final class BackupComponent implements Component<BackupConfig> {
    @Override
    public String name() {
        return "backup";
    }

    @Override
    public String meaning() {
        return "Backups of the whole cluster.";
    }

    @Override
    public boolean alsoOwns(String entry) {
        return entry.equals(ShardRestore.FILE);
    }

    @Override
    public BackupConfig configure(Fields section) {
        return BackupConfig.read(section);
    }

    @Override
    public void configureProduction(ObjectNode section, Production production) {
        section.putObject("to").put("url", "/var/backups/meridian");
    }

    @Override
    public List<Path> privateFolders(BackupConfig config) {
        return Stream.concat(config.to().stream(), config.regions().values().stream())
                .map(StorageLocation::url)
                .filter(url -> url.startsWith("/"))
                .map(Path::of)
                .toList();
    }

    @Override
    public RunningComponent start(BackupConfig config, NodeContext node) {
        return new RunningBackup(config, node);
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(BackupCommands.group());
    }

    @Override
    public HelpTopic helpTopic() {
        return HelpTopic.MAINTENANCE;
    }

    @Override
    public List<String> stateNotRestored() {
        return List.of(BackupState.TASKS);
    }

    /** No role can have a permission of this kind, so only root sees the page. */
    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage("backups", "Backups", List.of("backup"), _ -> ConsolePage.Headline.NONE));
    }
}
