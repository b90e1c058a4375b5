package meridian.paxos;

/** The paper's change function. It may be called several times, and at most one of its results takes effect. */
@FunctionalInterface
public interface Change {
    Change IDENTITY = (current, _) -> current;

    /** @param revision the revision for its write */
    Content apply(Content current, long revision);

    /** The call that took effect. */
    record Applied(Content before, Content after) {}
}
