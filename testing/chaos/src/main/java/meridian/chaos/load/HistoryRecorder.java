package meridian.chaos.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import meridian.testkit.History;
import meridian.testkit.History.Operation;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;

/** Records the history of single-key operations. */
final class HistoryRecorder {
    private final Timeline timeline;
    private final History<NumberedRequest, Output> history = new History<>();
    private final Map<Long, Long> revisions = new HashMap<>();
    private final List<NumberedRequest> refused = new ArrayList<>();
    private final AtomicLong questions = new AtomicLong();
    private final AtomicLong responses = new AtomicLong();

    HistoryRecorder(Timeline timeline) {
        this.timeline = timeline;
    }

    /** Sends a request, and records it. */
    Reply<Output> request(String who, KeyValueClient client, Input request, Duration timeout) {
        NumberedRequest question = new NumberedRequest(questions.incrementAndGet(), request);
        History.Call<NumberedRequest, Output> call = history.invoke(who, question);
        long requested = timeline.nanos();
        Reply<Output> reply = client.request(request, timeout);
        switch (reply) {
            case Reply.Responded<Output>(Output response, long revision) -> {
                call.responded(response);
                note(question, revision);
                responses.incrementAndGet();
                timeline.responded(requested, question.mayWrite());
            }
            case Reply.Never<Output> _ -> {
                call.neverHappened();
                noteRefused(question);
            }
            case Reply.Unknown<Output> _ -> {}
        }
        return reply;
    }

    private synchronized void note(NumberedRequest question, long revision) {
        revisions.put(question.number(), revision);
    }

    private synchronized void noteRefused(NumberedRequest question) {
        refused.add(question);
    }

    List<Operation<NumberedRequest, Output>> operations() {
        return history.operations();
    }

    /** The number of completed requests. */
    long responses() {
        return responses.get();
    }

    /** The revisions of the responses, by request number. */
    synchronized Map<Long, Long> revisions() {
        return Map.copyOf(revisions);
    }

    /** Requests that nodes reported as not applied. */
    synchronized List<NumberedRequest> refused() {
        return List.copyOf(refused);
    }
}
