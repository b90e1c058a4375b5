package meridian.cli;

import io.etcd.jetcd.api.AuthDisableRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import java.util.concurrent.Callable;
import meridian.command.ExitCode;
import meridian.command.Remote;
import meridian.command.Screen;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Commands that enable and disable access control. */
final class AccessCommand {
    private AccessCommand() {}

    @Command(
            name = "on",
            description = "Enables access control: every request needs a login.",
            footer = {
                "",
                "Requires a user root with the role root:",
                "",
                "Examples:",
                "  meridian user add root",
                "  meridian user grant root root",
                "  meridian access on"
            })
    static final class On implements Callable<Integer> {
        @Mixin
        private final Remote remote;

        private final Screen screen;

        On(Remote remote, Screen screen) {
            this.remote = remote;
            this.screen = screen;
        }

        @Override
        public Integer call() {
            remote.with(session -> session.accounts().authEnable(AuthEnableRequest.getDefaultInstance()));
            screen.print("Access control is on.");
            return ExitCode.OK;
        }
    }

    @Command(
            name = "off",
            description = "Disables access control. Users and roles are kept.",
            footer = {"", "Examples:", "  meridian access off --user root"})
    static final class Off implements Callable<Integer> {
        @Mixin
        private final Remote remote;

        private final Screen screen;

        Off(Remote remote, Screen screen) {
            this.remote = remote;
            this.screen = screen;
        }

        @Override
        public Integer call() {
            remote.with(session -> session.accounts().authDisable(AuthDisableRequest.getDefaultInstance()));
            screen.print("Access control is off: all requests are allowed.");
            return ExitCode.OK;
        }
    }
}
