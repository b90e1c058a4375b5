package meridian.command;

import picocli.CommandLine.Mixin;

/** A command with the options that select a cluster. {@link RemoteCommand} also connects to it. */
public abstract class ClusterCommand extends BaseCommand {
    @Mixin
    protected final Remote remote = context.remote();
}
