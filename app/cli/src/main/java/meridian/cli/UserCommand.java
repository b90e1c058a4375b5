package meridian.cli;

import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.AuthUserDeleteRequest;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.AuthUserRevokeRoleRequest;
import java.util.ArrayList;
import java.util.List;
import meridian.command.ClusterCommand;
import meridian.command.ClusterConnection;
import meridian.command.Output;
import meridian.command.PasswordSource;
import meridian.command.RemoteCommand;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Commands for users and their roles. */
final class UserCommand {
    private UserCommand() {}

    @Command(
            description = "Shows the users with their roles.",
            footer = {"", "Examples:", "  meridian user list --user root"})
    static final class ListUsers extends RemoteCommand {
        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection session) {
            List<List<String>> rows = new ArrayList<>();
            var users = Json.array();
            for (String name : session.accounts()
                    .userList(AuthUserListRequest.getDefaultInstance())
                    .getUsersList()) {
                List<String> roles = session.accounts()
                        .userGet(AuthUserGetRequest.newBuilder().setName(name).build())
                        .getRolesList();
                rows.add(List.of(name, String.join(", ", roles)));
                roles.forEach(users.addObject().put("name", name).putArray("roles")::add);
            }
            output.print(() -> Json.object().set("users", users), () -> {
                rows.addFirst(List.of("USER", "ROLES"));
                screen.table(rows);
            });
        }
    }

    @Command(
            description = "Adds a user. The password is prompted for, or read from " + PasswordSource.NEW + ".",
            footer = {"", "Examples:", "  meridian user create anna --user root"})
    static final class Add extends ClusterCommand implements Runnable {
        @Parameters(paramLabel = "NAME", description = "The new user.")
        private String name = "";

        @Override
        public void run() {
            AuthUserAddRequest request = AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setPassword(context.passwords().fresh(name))
                    .build();
            remote.with(session -> session.accounts().userAdd(request));
            screen.print("Added " + name + ".");
        }
    }

    @Command(
            description = "Sets a user's password and invalidates the user's logins.",
            footer = {"", "Examples:", "  meridian user password anna --user root"})
    static final class Password extends ClusterCommand implements Runnable {
        @Parameters(paramLabel = "NAME", description = "The user.")
        private String name = "";

        @Override
        public void run() {
            AuthUserChangePasswordRequest request = AuthUserChangePasswordRequest.newBuilder()
                    .setName(name)
                    .setPassword(context.passwords().fresh(name))
                    .build();
            remote.with(session -> session.accounts().userChangePassword(request));
            screen.print(name + " has a new password.");
        }
    }

    @Command(
            description = "Deletes a user.",
            footer = {"", "Examples:", "  meridian user delete anna --user root"})
    static final class Delete extends ClusterCommand implements Runnable {
        @Parameters(paramLabel = "NAME", description = "The user.")
        private String name = "";

        @Override
        public void run() {
            remote.with(session -> session.accounts()
                    .userDelete(AuthUserDeleteRequest.newBuilder().setName(name).build()));
            screen.print("Deleted " + name + ".");
        }
    }

    @Command(
            description = "Grants a role to a user.",
            footer = {"", "Examples:", "  meridian user grant anna reader --user root"})
    static final class Grant extends ClusterCommand implements Runnable {
        @Parameters(index = "0", paramLabel = "NAME", description = "The user.")
        private String name = "";

        @Parameters(index = "1", paramLabel = "ROLE", description = "The role; `root` has all permissions.")
        private String role = "";

        @Override
        public void run() {
            remote.with(session -> session.accounts()
                    .userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                            .setUser(name)
                            .setRole(role)
                            .build()));
            screen.print(name + " has the role " + role + ".");
        }
    }

    @Command(
            description = "Revokes a role from a user.",
            footer = {"", "Examples:", "  meridian user revoke anna reader --user root"})
    static final class Revoke extends ClusterCommand implements Runnable {
        @Parameters(index = "0", paramLabel = "NAME", description = "The user.")
        private String name = "";

        @Parameters(index = "1", paramLabel = "ROLE", description = "The role.")
        private String role = "";

        @Override
        public void run() {
            remote.with(session -> session.accounts()
                    .userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                            .setName(name)
                            .setRole(role)
                            .build()));
            screen.print(name + " has the role " + role + " no more.");
        }
    }
}
