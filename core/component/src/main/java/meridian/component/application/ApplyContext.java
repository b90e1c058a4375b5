package meridian.component.application;

import java.util.Set;
import meridian.command.ClusterConnection;
import meridian.command.CommandContext;
import meridian.command.Remote;

/**
 * What a {@link ResourceType} needs to reach the cluster.
 *
 * @param declared the {@link FileSection#id ids} of the file's resources, which may not exist yet
 * @param account the application's user, which may not exist yet either
 */
public record ApplyContext(
        CommandContext command, Remote remote, ClusterConnection cluster, Set<String> declared, String account) {}
