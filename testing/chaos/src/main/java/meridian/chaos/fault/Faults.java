package meridian.chaos.fault;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.Threads;
import meridian.chaos.host.Mechanism;
import meridian.testkit.Damage;
import meridian.testkit.SeededRandomness;

/** The list of all faults. Each is healed before the next one begins; an {@link Overlap} counts as one. */
public final class Faults {
    private static final Duration LONG_PAUSE = Duration.ofSeconds(20);
    private static final Set<Mechanism> NOTHING = Set.of();

    public static final Fault KILL_LEADER = new Fault(
            "kill", "kill-leader", 4, "kill -9 of the leader", NOTHING, new Kill(scene -> List.of(scene.leader())));
    static final Fault KILL_FOLLOWER = new Fault(
            "kill", "kill-follower", 2, "kill -9 of a follower", NOTHING, new Kill(scene -> List.of(scene.follower())));
    public static final Fault KILL_ALL =
            new Fault("kill", "kill-all", 2, "kill -9 of all nodes at once", NOTHING, new Kill(FaultContext::nodes));
    public static final Fault PAUSE_LEADER = new Fault(
            "pause",
            "pause-leader",
            3,
            "SIGSTOP of the leader, for longer than an election takes",
            NOTHING,
            new Pause(FaultContext::hold));
    public static final Fault PAUSE_LEADER_LONG = new Fault(
            "pause", "pause-leader-long", 1, "SIGSTOP of the leader for 20 s", NOTHING, new Pause(_ -> LONG_PAUSE));
    static final Fault CUT_PAIR =
            new Fault("cut", "cut-pair", 2, "both directions of one link cut", NOTHING, new CutLink(true));
    public static final Fault CUT_LEADER = new Fault(
            "cut",
            "cut-leader",
            3,
            "the leader cut off, alone or with others, but never with a majority",
            NOTHING,
            new CutOff());
    public static final Fault ONE_WAY =
            new Fault("oneway", "oneway", 3, "one direction of one link cut", NOTHING, new CutLink(false));
    public static final Fault REGION_LOST =
            new Fault("region", "region-lost", 3, "kill -9 of all nodes of a region", NOTHING, RegionFault.LOST);
    public static final Fault REGION_CUT_OFF =
            new Fault("region", "region-cut", 3, "a region cut off from the others", NOTHING, RegionFault.CUT_OFF);
    public static final Fault REGION_ONE_WAY = new Fault(
            "region", "region-oneway", 3, "one-way partition between two regions", NOTHING, RegionFault.ONE_WAY);
    static final Fault SLOW_LINK =
            new Fault("slowlink", "slowlink", 2, "all links of one node slow, both ways", NOTHING, new SlowLinks());
    public static final Fault LOSE_FOLDER = new Fault(
            "lose-folder",
            "lose-folder",
            2,
            "kill -9 of a node and loss of its data folder",
            NOTHING,
            new LoseFolder());
    static final Fault BIT_FLIP =
            new Fault("bitflip", "bitflip", 2, "one bit of a stopped node's files flipped", NOTHING, new BitFlip());
    static final Fault REPLACE_MEMBER = new Fault(
            "membership",
            "replace-member",
            2,
            "a member removed, and an empty one added",
            NOTHING,
            new ReplaceMember(ReplaceMember.Complication.NONE));
    static final Fault CUT_LEARNER = new Fault(
            "membership",
            "cut-learner",
            1,
            "an empty member added, and cut off after a change of leader",
            NOTHING,
            new ReplaceMember(ReplaceMember.Complication.CUT_OFF));
    static final Fault MOVE_LEADER =
            new Fault("membership", "move-leader", 2, "leadership moved on request", NOTHING, new MoveLeader());
    static final Fault ROLLING_RESTART = new Fault(
            "rolling-restart",
            "rolling-restart",
            1,
            "graceful rolling restart of all nodes",
            NOTHING,
            new RollingRestart());
    public static final Fault LOSE_PACKETS = new Fault(
            "loss",
            "loss",
            2,
            "a few percent packet loss on all links of one node",
            Set.of(Mechanism.PACKETS),
            new LosePackets());
    public static final Fault SLOW_CPU = new Fault(
            "slowcpu",
            "slowcpu",
            2,
            "a node limited to a fraction of a core",
            Set.of(Mechanism.CPU_LIMITS),
            new SlowCpu());
    static final Fault POWER_LOSS_ONE = new Fault(
            "powerloss",
            "powerloss-one",
            2,
            "a node's machine loses power and its unsynced writes",
            Set.of(Mechanism.DISKS),
            new PowerLoss(scene -> List.of(scene.any())));
    public static final Fault POWER_LOSS_ALL = new Fault(
            "powerloss",
            "powerloss-all",
            2,
            "all machines lose their power at once",
            Set.of(Mechanism.DISKS),
            new PowerLoss(FaultContext::nodes));
    public static final Fault FULL_DISK =
            new Fault("diskfull", "diskfull", 2, "no space on a node's disk", Set.of(Mechanism.DISKS), new FullDisk());
    public static final Fault STUCK_DISK = new Fault(
            "diskstall",
            "diskstall",
            2,
            "a node's disk stalls for some seconds",
            Set.of(Mechanism.STALLS),
            new StuckDisk());
    public static final Fault FAILING_DISK =
            new Fault("eio", "eio", 2, "all I/O on a node's disk fails", Set.of(Mechanism.DISKS), new FailingDisk());
    public static final Fault CLOCK_JUMP = new Fault(
            "clockjump",
            "clockjump",
            2,
            "a node's wall clock jumps by up to an hour, and back",
            Set.of(Mechanism.CLOCKS),
            new ClockJump());
    public static final Fault CLOCK_DRIFT = new Fault(
            "clockdrift",
            "clockdrift",
            1,
            "a node's wall clock drifts, and jumps back",
            Set.of(Mechanism.CLOCKS),
            new ClockDrift());

    public static final List<Fault> DAMAGE = List.of(
            damage("flip", "one bit of a file of the leader flipped", Optional.of(Damage.FLIPPED_BIT)),
            damage("truncate", "a file of the leader truncated", Optional.of(Damage.TRUNCATED)),
            damage("delete", "a file of the leader deleted", Optional.of(Damage.DELETED)),
            damage("revert", "the leader's disk reverted to an older snapshot", Optional.empty()));

    public static final Fault CLONE = new Fault(
            "clone",
            "clone",
            1,
            "an older copy of a node's machine started beside it (only if named)",
            NOTHING,
            new ClonedMachine());

    public static final List<Fault> OVERLAPS = List.of(
            new Fault(
                    "overlap",
                    "overlap-any",
                    3,
                    "two or three kills, pauses, cuts, restarts or moves at once (only if named)",
                    NOTHING,
                    Overlap.ofAny()),
            new Fault(
                    "overlap",
                    "overlap-damage",
                    4,
                    "the same, of which the first is damage (only if named)",
                    NOTHING,
                    new Overlap(DamagedDisk::beginAny)),
            new Fault(
                    "overlap",
                    "overlap-diskfull",
                    1,
                    "the same, of which the first is a full disk (only if named)",
                    Set.of(Mechanism.DISKS),
                    new Overlap(Disruption::fillDisk)),
            new Fault(
                    "overlap",
                    "overlap-upgrade",
                    1,
                    "the same, of which the first is a step of an upgrade (only if named; see --upgrade-from)",
                    NOTHING,
                    new Overlap(new Upgrade())));

    /** Only injected if named. */
    public static final List<Fault> SUSTAINED = List.of(
            sustained("loss", "20 % packet loss on all links", SustainedFault.LOSS),
            sustained("cut", "one direction of a link between nodes cut", SustainedFault.LINK_BETWEEN_NODES),
            sustained("client-cut", "a node cut off from the clients", SustainedFault.LINK_TO_CLIENTS));

    /** They are for the workloads of applications, and only injected if named. */
    private static final List<Fault> OF_WORK = List.of(
            work("kill-busy", "kill -9 of a node in the middle of a release, a run or a pipeline", WorkFault.KILL_NODE),
            work("pause-busy", "SIGSTOP of such a node", WorkFault.PAUSE_NODE),
            work("cut-busy", "such a node cut off", WorkFault.CUT_NODE),
            work("kill-workers", "kill -9 of the workers of telemetry and pipelines", WorkFault.KILL_WORKERS),
            work("cut-workers", "the same while a node is cut off", WorkFault.CUT_AND_KILL_WORKERS),
            work(
                    "pause-workers",
                    "SIGSTOP of a node's workers, until others have replaced them",
                    WorkFault.PAUSE_WORKERS),
            work("kill-all-long", "kill -9 of all nodes in the middle of such work, for 20 s", Faults::killAllForLong));

    private static final List<Fault> USUAL = List.of(
            KILL_LEADER,
            KILL_FOLLOWER,
            KILL_ALL,
            PAUSE_LEADER,
            PAUSE_LEADER_LONG,
            CUT_PAIR,
            CUT_LEADER,
            ONE_WAY,
            REGION_LOST,
            REGION_CUT_OFF,
            REGION_ONE_WAY,
            SLOW_LINK,
            LOSE_FOLDER,
            BIT_FLIP,
            REPLACE_MEMBER,
            CUT_LEARNER,
            MOVE_LEADER,
            ROLLING_RESTART,
            LOSE_PACKETS,
            SLOW_CPU,
            POWER_LOSS_ONE,
            POWER_LOSS_ALL,
            FULL_DISK,
            STUCK_DISK,
            FAILING_DISK,
            CLOCK_JUMP,
            CLOCK_DRIFT);

    private Faults() {}

    private static Fault work(String name, String meaning, Injection injection) {
        return new Fault("work", name, 1, meaning + " (only if named)", NOTHING, injection);
    }

    private static String killAllForLong(FaultContext scene) {
        scene.awaitBusyNode();
        scene.nodes().forEach(NodeProcess::kill);
        Threads.sleep(LONG_PAUSE);
        scene.nodes().forEach(NodeProcess::start);
        return scene.awaitFailover(scene.nodes());
    }

    private static Fault sustained(String name, String meaning, Injection injection) {
        return new Fault(
                "sustained",
                "sustained-" + name,
                1,
                meaning + " for 25 s (only if named)",
                Set.of(Mechanism.PACKETS),
                injection);
    }

    private static Fault damage(String name, String meaning, Optional<Damage> damage) {
        return new Fault(
                "damage",
                "damage-" + name,
                2,
                meaning + ", with or without a restart of all (only if named)",
                NOTHING,
                new DamagedDisk(damage));
    }

    public static List<Fault> all() {
        return Stream.of(USUAL, SUSTAINED, DAMAGE, List.of(CLONE), OVERLAPS)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns {@link #all} faults of nodes and machines, and those of the applications' work. */
    public static List<Fault> nameable() {
        return Stream.concat(all().stream(), OF_WORK.stream()).toList();
    }

    public static List<Fault> usual() {
        return USUAL;
    }

    /** The requested number, drawn by weight. */
    public static List<Fault> draw(List<Fault> from, int count, SeededRandomness randomness) {
        int total = from.stream().mapToInt(Fault::weight).sum();
        List<Fault> drawn = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int left = randomness.nextInt(total);
            for (Fault fault : from) {
                left -= fault.weight();
                if (left < 0) {
                    drawn.add(fault);
                    break;
                }
            }
        }
        return List.copyOf(drawn);
    }

    /** Each of them once, in an order that the seed decides. */
    public static List<Fault> shuffled(List<Fault> faults, SeededRandomness randomness) {
        List<Fault> order = new ArrayList<>(faults);
        Collections.shuffle(order, new Random(randomness.nextLong()));
        return List.copyOf(order);
    }
}
