package meridian.bench;

/** The repeated request of one logical client. At most one is in flight. */
@FunctionalInterface
public interface Operation {
    /** Sends the next request. It does not block, and calls exactly one method of the completion exactly once. */
    void start(Completion completion);
}
