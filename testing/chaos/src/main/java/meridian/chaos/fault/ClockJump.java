package meridian.chaos.fault;

import java.time.Duration;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.Threads;
import meridian.chaos.host.WrongClock;

/** Steps a machine's clock, and later corrects it. The node may be restarted in between. */
record ClockJump() implements Injection {
    private static final Duration JUMP_MIN = Duration.ofSeconds(30);
    private static final Duration JUMP_MAX = Duration.ofHours(1);
    private static final Duration LENGTH_MIN = Duration.ofSeconds(2);
    private static final Duration LENGTH_MAX = Duration.ofSeconds(6);

    @Override
    public String inject(FaultContext scene) {
        NodeProcess victim = scene.any();
        Duration by = scene.randomness().between(JUMP_MIN, JUMP_MAX);
        Duration jump = scene.randomness().chance(0.5) ? by : by.negated();
        WrongClock clock = scene.host(victim).clock();
        clock.jump(jump);
        Threads.sleep(scene.randomness().between(LENGTH_MIN, LENGTH_MAX));
        boolean reset = scene.randomness().chance(0.5);
        if (reset) {
            victim.kill();
            victim.start();
            scene.cluster().awaitReady(victim);
        }
        String outage = scene.awaitWrite(scene.nodes());
        clock.correct();
        return victim.id() + " by " + jump.toSeconds() + " s" + (reset ? ", restarted; " : "; ") + outage;
    }
}
