package meridian.deploy;

import java.util.List;
import java.util.Optional;
import meridian.api.Releases;
import meridian.api.ResourceKind;
import meridian.base.Formats;
import meridian.command.CommandEntry;
import meridian.component.Component;
import meridian.component.ConsolePage;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.deploy.build.BuildCache;
import meridian.deploy.command.AppCommands;
import meridian.deploy.command.ImportCommand;
import meridian.deploy.command.SecretCommands;
import meridian.deploy.spec.ProgramsKind;
import meridian.deploy.spec.QuotaKind;
import meridian.deploy.state.DeployState;
import meridian.run.Volumes;
import meridian.server.config.Fields;

/** Deploys the services and jobs of applications. Their instances are targets of the autoscaler, which must start before it. */
public final class DeployComponent implements Component<DeployConfig> {
    @Override
    public String name() {
        return "deploy";
    }

    @Override
    public String meaning() {
        return "The builds, releases, secrets and jobs of applications. Nodes run them if they have `autoscale.process.enabled`.";
    }

    @Override
    public boolean isPreview() {
        return true;
    }

    @Override
    public boolean alsoOwns(String entry) {
        return entry.equals(BuildCache.FOLDER) || entry.equals(Volumes.FOLDER);
    }

    @Override
    public DeployConfig configure(Fields section) {
        return DeployConfig.read(section);
    }

    @Override
    public List<String> resourceKinds() {
        return List.of(Releases.PERMISSION);
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "apps",
                "Applications",
                List.of(Releases.PERMISSION),
                RunningDeploy.Details.class,
                nodes -> new ConsolePage.Headline(
                        Formats.count(ConsolePage.max(nodes, RunningDeploy.Details::applications), "application"),
                        Formats.count(ConsolePage.max(nodes, RunningDeploy.Details::deploying), "rollout")
                                + " in progress")));
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(QuotaKind.KIND, ProgramsKind.KIND);
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(AppCommands.group(), SecretCommands.group(), ImportCommand.entry());
    }

    @Override
    public List<String> stateNotRestored() {
        return List.of(DeployState.STARTED, DeployState.RUNS);
    }

    @Override
    public RunningComponent start(DeployConfig config, NodeContext node) {
        return new RunningDeploy(config, node);
    }
}
