package meridian.autoscale.driver;

import meridian.autoscale.policy.Policy;
import meridian.autoscale.policy.Signal;
import meridian.run.InstanceGroup;

/** Scales instances of the {@link ProcessRuntime}. */
public final class ProcessDriver implements Driver {
    private final InstanceGroup group;
    private final Policy policy;

    public ProcessDriver(InstanceGroup group, Policy policy) {
        this.group = group;
        this.policy = policy;
    }

    @Override
    public Observation observe() {

        InstanceGroup.Observation seen = group.observe(policy.has(Signal.Type.CPU));
        return new Observation(
                seen.size(),
                seen.ready(),
                seen.cpuPercent(),
                seen.notice().map(ProcessDriver::conditionOf),
                seen.instances());
    }

    private static Condition conditionOf(InstanceGroup.Notice notice) {
        Condition.State state = switch (notice.type()) {
            case CRASH_LOOP -> Condition.State.CRASH_LOOP;
            case UPDATING -> Condition.State.UPDATING;
            case NO_ROOM -> Condition.State.QUOTA_EXCEEDED;
            case NO_VOLUME -> Condition.State.UNAVAILABLE;
        };
        return new Condition(state, notice.reason());
    }

    @Override
    public void apply(int size, Fence fence) {
        group.scale(size, policy.max(), fence::commit);
    }
}
