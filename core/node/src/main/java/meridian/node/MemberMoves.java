package meridian.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.RunningComponent;
import meridian.net.NettyTransport;
import meridian.raft.Member;
import meridian.server.Refusal;
import meridian.store.Reply;
import meridian.store.log.FeatureLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the addresses that the cluster has stored for this node equal to those in its configuration. It also reports the clones of other
 * nodes, which dial from another address.
 */
final class MemberMoves implements RunningComponent {
    static final String NAME = "addresses";

    private static final Logger LOG = LoggerFactory.getLogger(MemberMoves.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration CLONES_REPORTED = Duration.ofDays(1);

    private final NodeContext node;
    private final Member configured;
    private final CompletableFuture<Job> job = new CompletableFuture<>();

    MemberMoves(NodeContext node) {
        this.node = node;
        this.configured = node.settings().raft().self();
        job.complete(node.jobs().every("follow", INTERVAL, this::follow));
        node.api().forRoot().local(ClusterApi.UPDATE_MEMBER, (request, moved) -> {
            NodeId id = Refusal.unlessValid("member", () -> new NodeId(moved.name()));
            Address peer = Refusal.unlessValid("peer address", () -> Address.parse(moved.peer()));
            Member member = find(id).orElseThrow(() -> Refusal.notFound("member", moved.name()));
            node.links().suggest(id, peer);
            return new ClusterApi.MemberAddress(
                    member.peer().toString(),
                    node.cluster().nodes(ClusterMember::isAlive).contains(id),
                    node.store().group().leader().isPresent());
        });
    }

    private Optional<Member> find(NodeId id) {
        return node.store().group().members().stream()
                .filter(each -> each.node().equals(id))
                .findFirst();
    }

    private Optional<Member> outdated() {
        return find(configured.node())
                .filter(stored -> stored.isSameAs(configured) && !stored.equals(stored.at(configured)));
    }

    /** Returns why the stored addresses must stay; empty if they may change. */
    private String obstacle(Member stored) {
        Address peer = configured.peer();
        if (peer.isWildcard()
                || (peer.isLoopback()
                        && !stored.peer().isLoopback()
                        && node.cluster().members().size() > 1)) {
            return "The others cannot reach it there: correct its configuration.";
        }
        return node.group().featureLevel() < FeatureLevel.UPKEEP
                ? "The cluster follows it after `meridian upgrade finish`."
                : "";
    }

    private void follow() {
        if (node.store().group().leader().isEmpty()) {
            return;
        }
        node.state().catchUp();
        Optional<Member> stored = outdated();
        if (stored.isEmpty()) {
            job.join().setInterval(Duration.ofMinutes(1));
        } else if (obstacle(stored.get()).isEmpty()
                && node.group().move(stored.get(), configured).join() instanceof Reply.Done<?>) {
            LOG.info(
                    "The cluster has {} at {} now, instead of {}",
                    configured.node(),
                    configured.peer(),
                    stored.get().peer());
        }
    }

    @Override
    public Optional<ComponentStatus> status() {
        List<Problem> problems = new ArrayList<>();
        Optional<Member> stored = outdated();
        if (stored.isPresent() && !stored.get().peer().equals(configured.peer())) {
            String obstacle = obstacle(stored.get());
            problems.add(Problem.warning(
                    configured.node() + " has moved to " + configured.peer() + ", but the cluster has "
                            + stored.get().peer(),
                    obstacle.isEmpty()
                            ? "The cluster follows it once it has a leader. If the others have moved too, say where they are: `meridian member update NODE HOST:PORT`."
                            : obstacle));
        }
        for (NettyTransport.Clone clone : node.links().clones()) {
            if (node.environment().ticker().since(clone.nanos()).compareTo(CLONES_REPORTED) < 0) {
                problems.add(
                        Problem.warning(
                                "The machine at " + clone.host() + " is a clone of " + clone.node(),
                                "It was refused, and its node has stopped. To make it a member of its own, run `meridian join TOKEN --replace --id NAME` there."));
            }
        }
        if (problems.isEmpty()) {
            return Optional.empty();
        }
        ComponentStatus status =
                new ComponentStatus(ComponentStatus.State.READY, Formats.count(problems.size(), "warning"));
        for (Problem problem : problems) {
            status = status.with(problem);
        }
        return Optional.of(status);
    }

    @Override
    public void close() {}
}
