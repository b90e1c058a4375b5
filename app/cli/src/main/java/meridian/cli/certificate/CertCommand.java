package meridian.cli.certificate;

import java.util.List;
import java.util.concurrent.Callable;
import meridian.base.Disk;
import meridian.cli.local.ClusterOptions;
import meridian.cli.local.Installation;
import meridian.command.ExitCode;
import meridian.command.Screen;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The certificates of a cluster. */
public final class CertCommand {
    private CertCommand() {}

    @Command(
            name = "init",
            description = "Creates private CAs for a cluster, and certificates for its nodes and for root.",
            footer = {
                "",
                "They are written to certs in the cluster's folder. Nodes and clients have separate CAs.",
                "",
                "Examples:",
                "  meridian cert init",
                "  meridian cert init --nodes n1,n2,n3 --hosts 10.0.0.1,10.0.0.2,db.example.org"
            })
    public static final class Init implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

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

        private final Installation installation;
        private final Screen screen;
        private final Disk disk;

        public Init(Installation installation, Screen screen, Disk disk) {
            this.installation = installation;
            this.screen = screen;
            this.disk = disk;
        }

        @Override
        public Integer call() {
            Certificates certificates = Certificates.in(cluster.folder(installation), disk);
            certificates.create();
            nodes.forEach(id -> certificates.issueNode(id, hosts));
            screen.print("Created certificates for " + String.join(", ", nodes) + " and for root in "
                    + certificates.folder() + ". Read access to that folder grants root access.");
            return ExitCode.OK;
        }
    }

    @Command(
            name = "node",
            description = "Issues a certificate for an additional node.",
            footer = {"", "Examples:", "  meridian cert node n4 --hosts 10.0.0.4"})
    public static final class Node implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Parameters(paramLabel = "ID", description = "The node's id.")
        private String id = "";

        @Option(
                names = "--hosts",
                paramLabel = "HOST",
                split = ",",
                description = "Host names and addresses that clients use for the node, besides this machine's.")
        private List<String> hosts = List.of();

        private final Installation installation;
        private final Screen screen;
        private final Disk disk;

        public Node(Installation installation, Screen screen, Disk disk) {
            this.installation = installation;
            this.screen = screen;
            this.disk = disk;
        }

        @Override
        public Integer call() {
            Certificates certificates = Certificates.in(cluster.folder(installation), disk);
            certificates.issueNode(id, hosts);
            screen.print("Created " + certificates.certificate(id) + " and its key.");
            return ExitCode.OK;
        }
    }

    @Command(
            name = "client",
            description = "Issues a client certificate that authenticates as the user of that name.",
            footer = {"", "Examples:", "  meridian cert client anna"})
    public static final class Client implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Parameters(paramLabel = "NAME", description = "The user's name.")
        private String name = "";

        private final Installation installation;
        private final Screen screen;
        private final Disk disk;

        public Client(Installation installation, Screen screen, Disk disk) {
            this.installation = installation;
            this.screen = screen;
            this.disk = disk;
        }

        @Override
        public Integer call() {
            Certificates certificates = Certificates.in(cluster.folder(installation), disk);
            certificates.issueClient(name);
            screen.print("Created " + certificates.certificate(Certificates.clientFile(name)) + " and its key.");
            return ExitCode.OK;
        }
    }
}
