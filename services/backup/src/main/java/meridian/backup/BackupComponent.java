package meridian.backup;

import java.util.List;
import meridian.backup.command.BackupCommand;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import meridian.component.Component;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.server.config.Fields;

/** Backups on a schedule. */
public final class BackupComponent implements Component<BackupConfig> {
    @Override
    public String name() {
        return "backup";
    }

    @Override
    public String meaning() {
        return "Backups of keys, users and spaces.";
    }

    @Override
    public BackupConfig configure(Fields section) {
        return BackupConfig.read(section);
    }

    @Override
    public RunningComponent start(BackupConfig config, NodeContext node) {
        return new BackupSchedule(config, node);
    }

    @Override
    public List<CommandEntry> commands(CommandContext context) {
        return List.of(BackupCommand.group(context));
    }

    @Override
    public HelpTopic helpTopic() {
        return HelpTopic.MAINTENANCE;
    }

    @Override
    public List<String> legacyState() {
        return List.of(BackupSchedule.LINEAGE);
    }
}
