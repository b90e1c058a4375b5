package meridian.node;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import meridian.api.Denials;
import meridian.api.Endpoints;
import meridian.api.StoreReplies;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.raft.Member;
import meridian.raft.UnstartedMember;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the cluster continue with only this node, after a majority is lost for good. See {@code docs/decisions/0086-survivor.md}. */
final class Survivor implements RunningComponent {
    /** The name of its status, and of the file in the data folder that exists until all components have finished. */
    static final String NAME = "recovery";

    private static final Logger LOG = LoggerFactory.getLogger(Survivor.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The file has this text until the other members are removed, and is empty afterwards. */
    private static final String REMOVING = "removing the other members";

    private final NodeContext node;
    private final NodeId self;
    private final Map<String, RunningComponent> components;
    private final Disk disk;
    private final Path file;
    private final Set<String> finished = new HashSet<>();
    private final CompletableFuture<Job> job = new CompletableFuture<>();
    private volatile List<String> pending;

    Survivor(NodeContext node, Map<String, RunningComponent> components) {
        this.node = node;
        this.self = node.links().self();
        this.components = components;
        this.disk = node.environment().disk();
        this.file = node.folder().resolve(NAME);
        this.pending = disk.exists(file) ? List.of("starting") : List.of();
        job.complete(node.jobs().every("continue-alone", INTERVAL, this::step));
        Endpoints api = node.api().forRoot();
        api.local(ClusterApi.RECOVERY, (_, _) -> describe());
        api.local(ClusterApi.RECOVER, (request, name) -> {
            request.require(name, Denials.ofOwner(request.user(), "continuing without a majority"));
            return request.audited("Members/recover", name, () -> begin(name));
        });
    }

    private List<String> others(Predicate<ClusterMember> wanted) {
        return node.cluster().nodes(wanted).stream()
                .filter(each -> !each.equals(self))
                .map(NodeId::name)
                .toList();
    }

    private ClusterApi.Recovery describe() {
        if (!pending.isEmpty()) {
            return new ClusterApi.Recovery(self.name(), List.of(), List.of(), "", pending);
        }
        List<String> others = others(_ -> true);
        List<String> losses = new ArrayList<>();
        losses.add("Changes of keys, users and applications after "
                + Instant.ofEpochMilli(node.group().lastWriteMillis()).truncatedTo(ChronoUnit.SECONDS)
                + ", the time of the last one that " + self + " has.");
        components.values().forEach(each -> losses.addAll(each.lossesWhenAlone()));
        List<String> running = others(ClusterMember::isAlive);
        if (!running.isEmpty()) {
            losses.add("Whatever only " + Formats.list(running) + " has, although it still runs.");
        }
        return new ClusterApi.Recovery(self.name(), others, losses, obstacle(), List.of());
    }

    /** Returns why the cluster must not continue from this node; empty if it may. */
    private String obstacle() {
        List<Member> members = node.store().group().members();
        Set<NodeId> voters = Member.voters(members);
        if (members.stream().noneMatch(node.settings().raft().self()::isSameAs)
                || node.store().group().applied().index() < 0) {
            return self + " has not finished joining the cluster, so it lacks its data.";
        }
        Set<NodeId> reached = new TreeSet<>(node.cluster().nodes(ClusterMember::isAlive));
        reached.retainAll(voters);
        if (2 * reached.size() > voters.size()) {
            return "A majority of the voters is running, so nothing has to be given up. Remove a lost member with `meridian member remove NODE --now`.";
        }
        return "";
    }

    private synchronized boolean begin(String name) {
        Refusal.unless(
                name.equals(self.name()),
                REFUSED,
                "This is " + self + ": run the command on the machine of " + name + ".");
        if (pending.isEmpty()) {
            String obstacle = obstacle();
            Refusal.unless(obstacle.isEmpty(), REFUSED, obstacle);
            LOG.warn("Continuing without {}, as the operator has requested", others(_ -> true));
            disk.replace(file, Bytes.utf8(REMOVING).array());
            finished.clear();
            pending = List.of(REMOVING);
            job.join().setInterval(INTERVAL);
            job.join().trigger();
        }
        return true;
    }

    private void step() throws InterruptedException, ExecutionException {
        synchronized (this) {
            if (pending.isEmpty()) {
                job.join().setInterval(Jobs.UNTIL_TRIGGERED);
                return;
            }
        }
        if (disk.size(file) > 0) {
            if (!node.group().continueAlone(node.environment().randomness())) {
                return;
            }
            node.state().catchUp();
            for (UnstartedMember each : node.store().status().members().unstarted()) {
                StoreReplies.await(node.group().forgetReservation(each.peer()));
            }
            disk.replace(file, new byte[0]);
        }
        // What still waits when a new member has joined must not push that one out again.
        List<String> left = others(_ -> true).isEmpty() ? askComponents() : List.of();
        if (left.isEmpty()) {
            disk.delete(file);
            disk.forceFolder(node.folder());
            LOG.info("The cluster continues with {}", self);
        }
        pending = left;
    }

    private List<String> askComponents() throws InterruptedException {
        List<String> left = new ArrayList<>();
        for (Map.Entry<String, RunningComponent> each : components.entrySet()) {
            try {
                List<String> own = finished.contains(each.getKey())
                        ? List.of()
                        : each.getValue().continueAlone();
                if (own.isEmpty()) {
                    finished.add(each.getKey());
                }
                own.forEach(line -> left.add(each.getKey() + ": " + line));
            } catch (ExecutionException | RuntimeException e) {
                Tasks.report(e);
                left.add(each.getKey() + ": " + Tasks.messageOf(e));
            }
        }
        return left;
    }

    /** The status needs no login, so it names no resource. */
    @Override
    public Optional<ComponentStatus> status() {
        return pending.isEmpty()
                ? Optional.empty()
                : Optional.of(new ComponentStatus(
                        ComponentStatus.State.DEGRADED,
                        "continuing without the other members; `meridian member recover` shows the progress"));
    }

    @Override
    public void close() {}
}
