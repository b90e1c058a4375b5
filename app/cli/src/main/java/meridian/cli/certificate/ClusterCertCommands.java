package meridian.cli.certificate;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.cli.local.MemberChanges;
import meridian.command.ApiCommand;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import meridian.command.RemoteCommand;
import meridian.command.Waiting;
import meridian.component.Production;
import meridian.node.pki.Authority;
import meridian.node.pki.PkiApi;
import meridian.server.CertificateNames;
import meridian.server.Refusal;
import meridian.server.Trust;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the CAs that a cluster holds. */
public final class ClusterCertCommands {
    private ClusterCertCommands() {}

    public static List<CommandEntry> all() {
        return List.of(
                CommandEntry.of("issue", () -> new Issue()),
                ApiCommand.table(
                        "list",
                        PkiApi.CERTIFICATES,
                        "cert list",
                        "KEY USER EXPIRES REVOKED",
                        each -> List.of(
                                each.key(),
                                each.user().isEmpty() ? "-" : each.user(),
                                each.expiresMillis() == 0 ? "-" : Formats.minute(each.expiresMillis()),
                                each.revoked() ? "yes" : "no")),
                CommandEntry.of("revoke", () -> new Revoke()),
                CommandEntry.of("rotate", () -> new Rotate()));
    }

    @Command(
            description = "Has the cluster issue a client certificate for a user.",
            footer = {
                "",
                "It writes client.crt, client.key and nodes-authority.crt into a new folder.",
                "",
                "Examples:",
                "  meridian cert issue anna anna-certs"
            })
    private static final class Issue extends RemoteCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The user's name.")
        private String name = "";

        @Parameters(index = "1", paramLabel = "DIR", description = "The new folder.")
        private Path folder = Path.of("");

        @Override
        protected void run(ClusterConnection cluster) {
            if (disk.exists(folder)) {
                throw new Failure(folder + " exists already.");
            }
            KeyPair keys = Authority.newKeys();
            String certificate = PkiApi.ISSUE.send(
                    cluster,
                    new PkiApi.Signing(name, Bytes.wrap(keys.getPublic().getEncoded())));
            String authority = PkiApi.AUTHORITY.send(cluster);
            disk.createPrivateFolder(folder.toAbsolutePath());
            disk.replace(Map.of(
                    folder.toAbsolutePath().resolve("client.crt"),
                            Bytes.utf8(certificate).array(),
                    folder.toAbsolutePath().resolve("client.key"), Authority.pem(keys.getPrivate()),
                    folder.toAbsolutePath().resolve(Production.NODES_AUTHORITY),
                            Bytes.utf8(authority).array()));
            disk.hide(folder.resolve("client.key"));
            screen.print("Created " + folder.resolve("client.crt") + " and its key.");
        }
    }

    @Command(
            description = "Revokes a certificate, and all others with the same key.",
            footer = {
                "",
                "Within seconds, all ports refuse new connections with it. It cannot be undone.",
                "",
                "Examples:",
                "  meridian cert revoke anna-certs/client.crt",
                "  meridian cert revoke 4f6a0c1d9e2b7a3358c1f0e9d2b6a741"
            })
    private static final class Revoke extends RemoteCommand {
        @Parameters(paramLabel = "CERTIFICATE", description = "Its file, or its key as in `cert list`.")
        private String certificate = "";

        @Override
        protected void run(ClusterConnection cluster) {
            String key = certificate.matches("[0-9a-f]{32}") ? certificate : keyInFile(cluster);
            PkiApi.REVOKE_CERTIFICATE.send(cluster, key);
            screen.print("Revoked the key " + key + ". Connections that are open stay so.");
        }

        private String keyInFile(ClusterConnection cluster) {
            try {
                X509Certificate parsed = Authority.parse(
                        Refusal.unlessReadable("The certificate", Path.of(certificate), disk, bytes -> bytes));
                Set<String> names = CertificateNames.all(parsed);
                if (parsed.getBasicConstraints() >= 0) {
                    throw new Failure("That is a CA. Replace it with `meridian cert rotate`.");
                }
                if (parsed.getSubjectAlternativeNames() != null
                        && new MemberChanges(cluster, screen)
                                .list().stream().anyMatch(member -> names.contains(member.getName()))) {
                    throw new Failure(
                            "That is the certificate of a member, which would be cut off. Remove the member first.");
                }
                return Trust.keyOf(parsed);
            } catch (GeneralSecurityException e) {
                throw new Failure(certificate + " has no certificate: " + e.getMessage(), e);
            }
        }
    }

    @Command(
            description = "Replaces the cluster's CAs, in two steps and without a restart of the nodes.",
            footer = {
                "",
                "After the first step the nodes trust the old CAs and the new ones. Give the new ones to your clients, and finish.",
                "",
                "Examples:",
                "  meridian cert rotate",
                "  meridian cert rotate --finish"
            })
    private static final class Rotate extends RemoteCommand {
        private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);

        @Option(
                names = "--finish",
                description = "Issue the nodes' certificates with the new CAs, and stop trusting the old ones.")
        private boolean finish;

        @Option(names = "--force", description = "Finish although applications have not been restarted.")
        private boolean force;

        @Override
        protected void run(ClusterConnection cluster) {
            // Each request connects anew, since this machine's own certificate may change meanwhile.
            new Waiting()
                    .follow(
                            () -> List.of(
                                    remote.with(next -> PkiApi.ROTATE.send(next, new PkiApi.Rotate(finish, force)))),
                            waiting -> waiting.isEmpty()
                                    ? Optional.empty()
                                    : Optional.of("Waiting for " + Formats.list(waiting) + "."),
                            STEP_TIMEOUT,
                            screen);
            if (finish) {
                screen.print("The cluster trusts only its new CAs. `meridian member invite` shows their fingerprint.");
                return;
            }
            screen.print("The nodes trust the new CAs too. Before you run this again with --finish:");
            screen.print("  1. Restart each application: meridian app restart NAME");
            screen.print("  2. On each computer that has logged in, do so again: meridian login HOST");
            screen.print("  3. Replace each client certificate, and each copy of the CA: meridian cert issue NAME DIR");
        }
    }
}
