package meridian.run;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.base.NodeId;
import meridian.cluster.Table;

/**
 * Starts, stops and observes processes: <em>instances</em>, of which a region keeps a number running, and <em>runs</em>,
 * which start once. It decides nothing about sizes, releases or schedules, and checks no permissions.
 *
 * <p>Each node has one, in {@code node.services()}. Its methods may block.
 */
public interface ProcessRuntime {
    /** Begins the title of the tokens that a runtime creates for its processes. */
    String TOKEN_TITLE = "instances on ";

    /** Returns the instances of a group in this node's region. Nothing changes until {@link InstanceGroup#scale}. */
    InstanceGroup instances(GroupName group, InstanceSet wanted);

    /** Stops the instances of a group in a region, once the transaction has been committed. */
    void deleteInstances(Table.Txn txn, GroupName group, String region);

    /**
     * Starts a process once, under this node's supervision. The process ends within {@link #timeToEnd} if the node
     * fails, or stops confirming.
     *
     * @param group whose log gets its output
     * @param hasStream whether a user will {@link Streams#attach} to it. Its output is then not logged
     * @param confirm returns whether the cluster still wants it to run, by a linearizable read
     */
    Execution startRun(
            GroupName group,
            String id,
            ProcessTemplate template,
            boolean hasStream,
            Duration lease,
            BooleanSupplier confirm);

    /** Returns the time after the last possible confirmation by which a run has certainly ended. */
    Duration timeToEnd(Duration lease);

    /** Returns how many such runs each of the nodes could start now; nothing for one that does not respond. */
    Map<NodeId, Integer> freeSlots(Collection<NodeId> nodes, ProcessTemplate template);

    /** Returns whether this node could start such a run now. */
    boolean hasRoom(ProcessTemplate template);

    /** Returns whether an application still has an instance or a run, as far as that can be observed. */
    boolean hasProcesses(String application);

    /** Measures the instances of an application on the nodes that respond. */
    List<InstanceUsage> usageOf(String application);

    /** Returns why a region cannot run this demand. It returns nothing if the region's capacity is unknown at present. */
    Optional<String> fitProblem(String region, Demand demand);

    /** Refuses a command that would contain a secret of the process, or a credential of its account. */
    void requireNoCredentials(ProcessTemplate template);

    /** Returns the image which the tag names now. */
    Image pinImage(String image);

    /** Deletes the {@link Origin#isBuilt built} images on this node, except these. No process starts with one while the supplier runs. */
    void retainBuiltImages(Supplier<Set<String>> used) throws InterruptedException;

    /** Returns why the processes of applications have no network and no process table of their own, for each node on which that is so. */
    Map<NodeId, String> isolationGaps();

    Logs logs();

    Volumes volumes();

    Streams streams();

    Quotas quotas();

    OnNode onThisNode();

    /**
     * What an application needs of a region.
     *
     * @param others the instances of all other applications and targets
     * @param runs by name; each must fit by itself
     * @param quota empty if it is not known yet
     */
    record Demand(
            List<Minimum> instances,
            Map<String, ProcessTemplate> runs,
            List<Minimum> others,
            Optional<ApplicationQuota> quota) {}

    /** The number of instances that a group always has. */
    record Minimum(String name, ProcessTemplate template, int count) {}

    /**
     * What runs on a node's own machine, and so keeps files there and delays its removal. It is empty for a runtime whose
     * processes run elsewhere.
     *
     * @param isEnabled whether processes may run there
     * @param hasOwnUser whether they have another operating system user than the node
     * @param processes of the instances and the runs
     * @param isolationGap see {@link #isolationGaps}
     */
    record OnNode(
            boolean isEnabled,
            boolean hasOwnUser,
            int instances,
            List<ProcessTemplate> processes,
            Optional<String> isolationGap) {}
}
