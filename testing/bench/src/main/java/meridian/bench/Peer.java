package meridian.bench;

import java.util.function.Supplier;

/**
 * A system that Meridian can be compared with.
 *
 * @param installed finds it on this machine, or fails with install instructions; called only if it is to run
 */
public record Peer(String name, Supplier<SystemUnderTest> installed, Suite suite) {}
