package meridian.chaos.load;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.chaos.base.Folders;
import meridian.testkit.History.Operation;
import meridian.testkit.KeyValueModel.Output;

/**
 * The history of single-key clients.
 *
 * @param operations all that were or may have been applied
 * @param revisions of the responses, by request number
 * @param refused requests reported as not applied
 */
record KeyValueEvidence(
        List<Operation<NumberedRequest, Output>> operations, Map<Long, Long> revisions, List<NumberedRequest> refused) {

    long responded(boolean writes) {
        return operations.stream()
                .filter(Operation::hasResponse)
                .filter(it -> it.input().mayWrite() == writes)
                .count();
    }

    void save(Path folder, String name) {
        Folders.write(
                folder.resolve(name + ".txt"),
                Finding.lines(operations.stream()
                        .map(it -> it + revisionOf(it.input()))
                        .toList()));
        Folders.write(folder.resolve(name + "-refused.txt"), Finding.lines(refused));
    }

    private String revisionOf(NumberedRequest question) {
        Long revision = revisions.get(question.number());
        return revision == null ? "" : " at " + revision;
    }
}
