package meridian.cli.local;

import meridian.command.BaseCommand;
import picocli.CommandLine.Mixin;

/** A command with the options that select nodes of this machine. */
public abstract class LocalCommand extends BaseCommand {
    protected final Installation installation = Installation.of(context);

    @Mixin
    protected final ClusterOptions cluster = new ClusterOptions(installation, disk);
}
