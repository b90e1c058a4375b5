package meridian.cli;

import io.etcd.jetcd.api.AuthDisableRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import meridian.command.ClusterCommand;
import meridian.command.Failure;
import picocli.CommandLine.Command;

/** Commands that enable and disable access control, or stand in for it. */
final class AccessCommand {
    private AccessCommand() {}

    @Command(
            description = "Enables access control: every request needs a login.",
            footer = {
                "",
                "Requires a user root with the role root:",
                "",
                "Examples:",
                "  meridian user create root",
                "  meridian user grant root root",
                "  meridian access on"
            })
    static final class On extends ClusterCommand implements Runnable {
        @Override
        public void run() {
            remote.with(session -> session.accounts().authEnable(AuthEnableRequest.getDefaultInstance()));
            screen.print("Access control is on.");
        }
    }

    @Command(
            description = "Disables access control. Users and roles are kept.",
            footer = {"", "Examples:", "  meridian access off --user root"})
    static final class Off extends ClusterCommand implements Runnable {
        @Override
        public void run() {
            remote.with(session -> session.accounts().authDisable(AuthDisableRequest.getDefaultInstance()));
            screen.print("Access control is off: all requests are allowed.");
        }
    }

    @Command(
            description = "Prints the owner's secret of a node on this machine.",
            footer = {
                "",
                "While access control is off, other clients give it as their password or token for whatever runs code on the",
                "nodes. It is valid on that node, until the node restarts.",
                "",
                "Examples:",
                "  meridian access secret"
            })
    static final class Secret extends ClusterCommand implements Runnable {
        @Override
        public void run() {
            screen.print(
                    remote.ownerSecret()
                            .orElseThrow(
                                    () -> new Failure(
                                            "The node's data folder cannot be read. Run this on its machine, as its user, with its --data or --config.")));
        }
    }
}
