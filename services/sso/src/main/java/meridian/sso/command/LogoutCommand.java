package meridian.sso.command;

import java.util.Optional;
import meridian.api.TokenApi;
import meridian.command.ApiFailure;
import meridian.command.ClusterCommand;
import meridian.command.Remote;
import meridian.command.SavedLogin;
import meridian.server.Refusal;
import meridian.sso.SsoApi;
import picocli.CommandLine.Command;

@Command(
        description = "Ends your session, and the credentials that came from it.",
        footer = {"", "Examples:", "  meridian logout"})
final class LogoutCommand extends ClusterCommand implements Runnable {
    @Override
    public void run() {
        Optional<SavedLogin> login = remote.savedLogin();
        login.ifPresent(saved -> end(remote, saved));
        remote.saveLogin(Optional.empty());
        screen.remark(login.map(saved -> saved.isSession() || saved.tokenId() != null
                        ? "Logged out " + saved.user() + "."
                        : "Deleted the saved token. Other instances of the workload may have the same, so it stays valid until "
                                + SsoCommands.time(saved.endsMillis()) + ".")
                .orElse("You are not logged in."));
    }

    /** Ends a person's session, unless it has ended. */
    static void end(Remote remote, SavedLogin login) {
        if (login.isSession()) {
            SsoApi.LOGOUT.send(remote.anonymous(), new SsoApi.Logout(login.token()), LoginCommand.TIMEOUT);
        } else if (login.tokenId() != null) {
            try {
                TokenApi.DELETE.send(remote.anonymous().with(login.token()), login.tokenId(), LoginCommand.TIMEOUT);
            } catch (ApiFailure e) {
                if (!e.is(Refusal.Code.UNAUTHENTICATED)) {
                    throw e;
                }
            }
        }
    }
}
