package meridian.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberPromoteRequest;
import java.util.List;
import java.util.Map;
import meridian.cli.local.MemberChanges;
import meridian.command.ClusterCommand;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Cluster membership commands. */
final class MemberCommand {

    private MemberCommand() {}

    @Command(
            description = "Shows the members.",
            footer = {"", "Examples:", "  meridian member list", "  meridian member list --output json"})
    static final class ListMembers extends ClusterCommand implements Runnable {
        @Mixin
        private final Output output = new Output(screen);

        @Override
        public void run() {
            List<Member> members = remote.with(session -> new MemberChanges(session, screen).list());
            output.print(
                    () -> Map.of(
                            "members", members.stream().map(MemberCommand::json).toList()),
                    () -> screen.table(
                            "NODE ID PART PEER CLIENT", members.stream().map(ListMembers::row)));
        }

        private static List<String> row(Member member) {
            return List.of(
                    member.getName().isEmpty() ? "(not started)" : member.getName(),
                    Long.toHexString(member.getID()),
                    member.getIsLearner() ? "learner" : "voter",
                    String.join(",", member.getPeerURLsList()),
                    String.join(",", member.getClientURLsList()));
        }
    }

    @Command(
            description = "Adds a member; the new node joins when it starts.",
            footer = {
                "",
                "The new node's configuration lists the existing members (cluster.members) and itself. It votes once it",
                "has started and caught up; as a learner, once it is promoted.",
                "",
                "Examples:",
                "  meridian member add 10.0.0.4:2380 --learner"
            })
    static final class Add extends RemoteCommand {
        @Parameters(index = "0", paramLabel = "HOST:PORT", description = "Its peer address (peer.listen).")
        private String peer = "";

        @Option(names = "--learner", description = "Add it as a learner, without a vote until promoted.")
        private boolean learner;

        @Override
        protected void run(ClusterConnection session) {
            new MemberChanges(session, screen).add(peer, learner);
            screen.print("Added " + peer + ". Start the node now.");
        }
    }

    @Command(
            description = "Permanently removes a node from the cluster.",
            footer = {
                "",
                "First the node is drained: the others take over its replicas. If the command is interrupted, the drain ends",
                "half a minute later. --now skips it; the replicas are then restored after the removal.",
                "",
                "Examples:",
                "  meridian member delete n3",
                "  meridian member delete n3 --now"
            })
    static final class Remove extends RemoteCommand {
        @Parameters(
                index = "0",
                paramLabel = "NODE",
                description = "The node's id; for one that never started, HOST:PORT as it was added.")
        private String node = "";

        @Option(names = "--now", description = "Do not drain the node first.")
        private boolean now;

        @Override
        protected void run(ClusterConnection session) {
            MemberChanges members = new MemberChanges(session, screen);
            members.remove(find(members.list(), node), !now);
            screen.print("Removed " + node + ".");
        }
    }

    @Command(
            description = "Promotes a learner to a voter, once it has caught up.",
            footer = {"", "Examples:", "  meridian member promote n4"})
    static final class Promote extends RemoteCommand {
        @Parameters(index = "0", paramLabel = "NODE", description = "The node's id.")
        private String node = "";

        @Override
        protected void run(ClusterConnection session) {
            long id = find(new MemberChanges(session, screen).list(), node).getID();
            session.members()
                    .memberPromote(MemberPromoteRequest.newBuilder().setID(id).build());
            screen.print(node + " votes now.");
        }
    }

    private static Member find(List<Member> members, String node) {
        return members.stream()
                .filter(member -> member.getName().equals(node)
                        || (member.getName().isEmpty() && MemberChanges.isAt(member, node)))
                .findFirst()
                .orElseThrow(() -> new Failure("There is no member '" + node + "', only "
                        + members.stream().map(Member::getName).toList() + "."));
    }

    private static JsonNode json(Member member) {
        var json = Json.object()
                .put("node", member.getName())
                .put("id", Long.toHexString(member.getID()))
                .put("learner", member.getIsLearner());
        member.getPeerURLsList().forEach(json.putArray("peerUrls")::add);
        member.getClientURLsList().forEach(json.putArray("clientUrls")::add);
        return json;
    }
}
