package meridian.chaos.fault;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.Threads;

/**
 * SIGSTOP of the leader. Clients query it while it is paused; when it resumes it must not respond from stale state.
 *
 * @param length how long it stays paused after it was replaced
 */
record Pause(Function<FaultContext, Duration> length) implements Injection {
    private static final Duration RACE_LEAD = Duration.ofMillis(150);

    @Override
    public String inject(FaultContext scene) {
        NodeProcess leader = scene.leader();
        List<NodeProcess> others = scene.cluster().others(leader);
        leader.pause();
        NodeProcess next = scene.cluster().awaitLeader(others);
        String outage = scene.awaitFailover(others);
        Threads.sleep(length.apply(scene));
        List<Thread> racers = scene.race(leader, "resume");
        Threads.sleep(RACE_LEAD);
        leader.resume();
        Threads.join(racers);
        return leader.id() + ", replaced by " + next.id() + "; " + outage;
    }
}
