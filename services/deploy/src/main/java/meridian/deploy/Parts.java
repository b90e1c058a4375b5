package meridian.deploy;

import java.util.List;
import meridian.access.Permission.Action;
import meridian.api.Denials;
import meridian.api.Releases;
import meridian.api.Request;
import meridian.autoscale.ServiceTargets;
import meridian.cluster.ResourceType;
import meridian.component.NodeContext;
import meridian.deploy.build.BuildStore;
import meridian.deploy.rollout.Instances;
import meridian.deploy.rollout.Rollouts;
import meridian.deploy.run.RunCommands;
import meridian.deploy.run.Scheduler;
import meridian.deploy.state.DeployState;
import meridian.deploy.state.Deployment;
import meridian.run.ProcessRuntime;
import meridian.server.Refusal;

/** Holds the objects that the operations and the background jobs of a node share. */
record Parts(
        NodeContext node,
        DeployState state,
        ProcessRuntime runtime,
        ServiceTargets targets,
        Secrets secrets,
        Credentials credentials,
        BuildStore builds,
        Instances instances,
        Rollouts rollouts,
        RunCommands commands,
        Scheduler scheduler) {
    private static final int COMMAND_LENGTH_MAX = 4000;

    static Parts of(NodeContext node, DeployConfig config) {
        DeployState state = new DeployState(node.state(), node.environment().clock());
        ProcessRuntime runtime = node.services().use(ProcessRuntime.class);
        ServiceTargets targets = node.services().use(ServiceTargets.class);
        Instances instances = new Instances(node, targets);
        RunCommands commands = new RunCommands(node, state, new SecretValues(node)::usesObjects);
        return new Parts(
                node,
                state,
                runtime,
                targets,
                new Secrets(node, state, config),
                new Credentials(node),
                new BuildStore(node, config.buildBytesMax(), runtime.quotas()),
                instances,
                new Rollouts(node, state, targets, instances, config.runLease()),
                commands,
                new Scheduler(node, state, commands, runtime, config.runLease()));
    }

    Deployment deployment(String application) {
        return state.deployment(application).get().orElse(Deployment.NONE);
    }

    /** Running code on the nodes needs the owner's secret while access control is off. */
    static void requireWrite(Request request, String application) {
        request.require(Releases.PERMISSION, Action.WRITE, application);
        if (request.user().isOpen()) {
            request.require(application, Denials.ofOwner(request.user(), "running an application"));
        }
    }

    /** Checks a user's command, and describes it for the audit log. Outside the residency that names only the process. */
    String describeCommand(String application, String process, List<String> command) {
        String line = (process + " " + String.join(" ", command)).strip();
        Refusal.unless(
                line.length() <= COMMAND_LENGTH_MAX && !line.contains("\0"),
                Refusal.Code.INVALID,
                "A command has at most " + COMMAND_LENGTH_MAX + " characters, and no NUL.");
        boolean isAllowedHere = node.residencies().allowsHere(ResourceType.APPLICATION.id(application));
        return application + ": " + (isAllowedHere ? line : process);
    }

    ApplicationVolumes volumes() {
        return new ApplicationVolumes(node, state, runtime.volumes());
    }
}
