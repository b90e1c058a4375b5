package meridian.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberPromoteRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Formats;
import meridian.base.Poll;
import meridian.cli.local.MemberChanges;
import meridian.command.ClusterCommand;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import meridian.command.Waiting;
import meridian.node.ClusterApi;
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

    @Command(
            description = "Tells a node where a member has moved.",
            footer = {
                "",
                "A node whose configuration has a new address tells the others itself. You need this command only if they have",
                "moved too, so that it finds none of them. It works without a leader.",
                "",
                "Examples:",
                "  meridian member set n2 10.1.0.2:2380"
            })
    static final class Update extends RemoteCommand {
        private static final Duration TIMEOUT = Duration.ofSeconds(30);

        @Parameters(index = "0", paramLabel = "NODE", description = "The node's id.")
        private String node = "";

        @Parameters(index = "1", paramLabel = "HOST:PORT", description = "The peer address in its configuration.")
        private String peer = "";

        @Override
        protected void run(ClusterConnection cluster) {
            ClusterApi.Moved moved = new ClusterApi.Moved(node, peer);
            Poll.until(
                    TIMEOUT,
                    () -> ClusterApi.UPDATE_MEMBER.send(cluster, moved).stored().equals(peer));
            ClusterApi.MemberAddress now = ClusterApi.UPDATE_MEMBER.send(cluster, moved);
            if (now.stored().equals(peer)) {
                screen.print(node + " is at " + peer + ".");
            } else if (!now.connected()) {
                throw new Failure(node + " does not answer at " + peer + ".");
            } else if (now.hasLeader()) {
                throw new Failure(
                        "The cluster still has " + node + " at " + now.stored()
                                + ". Write the new address into its configuration (production.host, or cluster.members), and restart it.");
            } else {
                screen.print("Connected to " + node + ". There is no majority yet: update the other members too.");
            }
        }
    }

    @Command(
            description = "Continues with only this node, after a majority is lost for good.",
            footer = {
                "",
                "Run it on the survivor. Without --accept-data-loss it only says what may be lost. All other members are",
                "removed, and stop if they return. Then join new machines.",
                "",
                "Examples:",
                "  meridian member recover n2",
                "  meridian member recover n2 --accept-data-loss"
            })
    static final class Recover extends RemoteCommand {
        private static final Duration STEP_TIMEOUT = Duration.ofMinutes(10);

        @Parameters(index = "0", paramLabel = "NODE", description = "The survivor's id.")
        private String node = "";

        @Option(names = "--accept-data-loss", description = "Do it. It cannot be undone.")
        private boolean accepted;

        @Mixin
        private final Waiting waiting = new Waiting();

        @Override
        protected void run(ClusterConnection cluster) {
            ClusterApi.Recovery plan = ClusterApi.RECOVERY.send(cluster);
            if (!plan.node().equals(node)) {
                throw new Failure("This command has reached " + plan.node() + ". Run it on the machine of " + node
                        + ", or name that with --endpoints.");
            }
            if (plan.pending().isEmpty()) {
                confirm(plan);
                ClusterApi.RECOVER.send(cluster, node);
            }
            waiting.follow(
                    () -> ClusterApi.RECOVERY.send(cluster).pending(),
                    pending -> pending.isEmpty()
                            ? Optional.empty()
                            : Optional.of("Waiting for " + String.join("; ", pending) + "."),
                    STEP_TIMEOUT,
                    screen);
            if (!waiting.isSkipped()) {
                screen.print(
                        "The cluster continues with " + node
                                + ", which has the only copy of all data. Take a backup, and add machines: meridian member invite");
            }
        }

        private void confirm(ClusterApi.Recovery plan) {
            if (!plan.obstacle().isEmpty()) {
                throw new Failure(plan.obstacle());
            }
            screen.print("This removes " + Formats.list(plan.others())
                    + " for good. Make sure that they do not run. It may lose:");
            plan.losses().forEach(loss -> screen.print("  - " + Text.printable(loss)));
            if (!accepted) {
                throw new Failure(
                        "Nothing was changed. If one of them can still be started, do that instead. Otherwise add --accept-data-loss.");
            }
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
