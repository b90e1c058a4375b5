package meridian.flow;

import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.access.Caller;
import meridian.api.Request;
import meridian.pipeline.Plan;

/**
 * One deployed text of a pipeline.
 *
 * @param owner who deployed it; empty while access control was off
 * @param cluster an external Flink cluster, or empty
 * @param jarDigests so that nobody can replace the functions that root has deployed
 * @param captured the PostgreSQL connections that this or an earlier version captures changes from
 * @param models their versions, by their names in SQL
 */
record Version(
        int number,
        String text,
        String owner,
        long millis,
        String home,
        String cluster,
        Plan plan,
        List<String> jarDigests,
        Set<String> captured,
        Map<String, String> models) {

    Caller caller() {
        return Request.callerOf(owner);
    }
}
