package meridian.run;

import java.util.List;
import java.util.function.Predicate;

/** The output of instances and runs. The results are for responses to clients: they respect residencies, and must not be stored. */
public interface Logs {
    /**
     * Returns the newest lines, by time. Each begins with its time and its process. It is refused outside a strict residency.
     *
     * @param process the id of an instance or a run; empty for all
     * @param sinceMillis 0 for lines of any age
     */
    List<String> read(GroupName group, String process, long sinceMillis, int linesMax);

    /** Returns the last lines of an instance or a run under a heading; an empty string if there are none. */
    String showLastOutput(GroupName group, String process);

    /** Returns the last line that a running or crashing instance has written; an empty string if there is none. */
    String showLastLine(GroupName group, String instance);

    /** Deletes what this node keeps of the groups that pass the test. The runtime itself deletes the logs of targets. */
    void delete(Predicate<GroupName> unused);
}
