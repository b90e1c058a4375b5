package meridian.component.application;

import java.util.List;
import java.util.Set;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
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
        CommandContext command, Remote remote, ClusterConnection cluster, Set<String> declared, String account) {
    /** A resource's goal as a file would name it. Files lack {@code node}, which stands for the best that the members allow. */
    public String declaredSurvival(String goal) {
        if (!goal.equals(Survival.NODE.word())) {
            return goal;
        }
        List<Site> members = ApplicationApi.awaitSites(cluster).members();
        return (members.size() < VoterPlacement.DOMAINS ? Survival.NONE : Survival.defaultFor(members)).word();
    }
}
