package meridian.spaces.command;

import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.protocol.SetReadLeasesRequest;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Changes a space's settings while it is in use.",
        footer = {
            "",
            "Examples:",
            "  meridian space alter orders --read-leases",
            "  meridian space alter orders --no-read-leases"
        })
final class AlterCommand extends SpaceCommand {
    @Parameters(paramLabel = "NAME", description = "The space's name.")
    private String name = "";

    @Option(names = "--read-leases", negatable = true, description = READ_LEASES)
    private @Nullable Boolean readLeases;

    @Override
    protected void run(ClusterConnection cluster) {
        if (readLeases == null) {
            throw new Failure("There is nothing to change: add --read-leases or --no-read-leases.");
        }

        cluster.spaces()
                .setReadLeases(SetReadLeasesRequest.newBuilder()
                        .setName(name)
                        .setEnabled(readLeases)
                        .build());
        screen.remark("Read leases are " + (readLeases ? "on" : "off") + " in space " + name + ".");
    }
}
