package meridian.cli.certificate;

import java.nio.file.Path;
import java.util.List;
import meridian.cli.local.LocalCommand;
import meridian.command.ClusterConnection;
import meridian.command.RemoteCommand;
import meridian.node.pki.PkiApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The certificates of a cluster. */
public final class CertCommand {
    private CertCommand() {}

    @Command(
            description = "Creates private CAs for a cluster, and certificates for its nodes and for root.",
            footer = {
                "",
                "They are written to certs in the cluster's folder. Nodes and clients have separate CAs.",
                "",
                "Examples:",
                "  meridian cert init",
                "  meridian cert init --nodes n1,n2,n3 --hosts 10.0.0.1,10.0.0.2,db.example.org"
            })
    public static final class Init extends LocalCommand implements Runnable {
        @Option(
                names = "--nodes",
                paramLabel = "ID",
                split = ",",
                defaultValue = "n1,n2,n3",
                description = "The nodes' ids (default: ${DEFAULT-VALUE}).")
        private List<String> nodes = List.of();

        @Option(
                names = "--hosts",
                paramLabel = "HOST",
                split = ",",
                description = "Host names and addresses that clients use for the nodes, besides this machine's.")
        private List<String> hosts = List.of();

        @Override
        public void run() {
            Certificates certificates = Certificates.in(cluster.folder(), disk);
            // A mistake must not leave an incomplete set, which a second attempt would refuse to replace.
            nodes.forEach(id -> Certificates.names(id, hosts));
            certificates.create();
            nodes.forEach(id -> certificates.issueNode(id, hosts));
            screen.print("Created certificates for " + String.join(", ", nodes) + " and for root in "
                    + certificates.folder() + ". Read access to that folder grants root access.");
        }
    }

    @Command(
            description = "Issues a certificate for an additional node.",
            footer = {"", "Examples:", "  meridian cert node n4 --hosts 10.0.0.4"})
    public static final class Node extends LocalCommand implements Runnable {
        @Parameters(paramLabel = "ID", description = "The node's id.")
        private String id = "";

        @Option(
                names = "--hosts",
                paramLabel = "HOST",
                split = ",",
                description = "Host names and addresses that clients use for the node, besides this machine's.")
        private List<String> hosts = List.of();

        @Override
        public void run() {
            Certificates certificates = Certificates.in(cluster.folder(), disk);
            certificates.issueNode(id, hosts);
            screen.print("Created " + certificates.certificate(id) + " and its key.");
        }
    }

    @Command(
            description = "Renews all certificates in the cluster's folder, including those of the CAs.",
            footer = {
                "",
                "Keys, names and hosts stay the same, and the old certificates stay valid until they expire.",
                "",
                "Examples:",
                "  meridian cert renew --data pki"
            })
    public static final class Renew extends LocalCommand implements Runnable {
        @Override
        public void run() {
            Certificates.in(cluster.folder(), disk).renew().forEach(file -> screen.print("Renewed " + file));
            screen.print("Copy them to the nodes and clients that use them. The nodes need no restart.");
        }
    }

    @Command(
            description =
                    "Stores the CAs with their keys in the cluster, so that the nodes renew their own certificates.",
            footer = {
                "",
                "A cluster from `meridian init` does that already.",
                "",
                "Examples:",
                "  meridian cert adopt pki"
            })
    public static final class Adopt extends RemoteCommand {
        @Parameters(paramLabel = "DIR", description = "The --data folder of `cert init`.")
        private Path pki = Path.of("");

        @Override
        protected void run(ClusterConnection cluster) {
            PkiApi.ADOPT.send(cluster, Certificates.in(pki, disk).authorities().pem());
            screen.print("The nodes renew their certificates from now on. `meridian doctor` names those that cannot.");
        }
    }

    @Command(
            description = "Issues a client certificate that authenticates as the user of that name.",
            footer = {"", "Examples:", "  meridian cert client anna"})
    public static final class Client extends LocalCommand implements Runnable {
        @Parameters(paramLabel = "NAME", description = "The user's name.")
        private String name = "";

        @Override
        public void run() {
            Certificates certificates = Certificates.in(cluster.folder(), disk);
            certificates.issueClient(name);
            screen.print("Created " + certificates.certificate(Certificates.clientFile(name)) + " and its key.");
        }
    }
}
