package meridian.component;

/** What this node adds to a port that all nodes listen on. It is 0 unless several nodes share its host. */
public interface PortOffset {
    int get();
}
