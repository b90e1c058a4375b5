package meridian.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.testkit.History;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;
import org.junit.jupiter.api.Test;

class KeyValueCheckerTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final Bytes KEY = Bytes.utf8("key");
    private static final Output CHANGED = new Output.Changed(true);
    private static final Change PUT_A = new Change(11, KEY, Bytes.utf8("a"), 1);
    private static final Change PUT_B = new Change(12, KEY, Bytes.utf8("b"), 2);
    private static final Change DELETE = new Change(13, KEY, Bytes.EMPTY, 0);

    private final History<NumberedRequest, Output> history = new History<>();
    private final Map<Long, Long> revisions = new HashMap<>();
    private final List<NumberedRequest> refused = new ArrayList<>();
    private List<Change> happened = List.of();
    private long questions;

    @Test
    void a_good_run_has_nothing_wrong() {
        responded(put("a"), CHANGED, 11);
        unknown(put("b"));
        responded(new Input.Get(KEY), value("b"), 12);
        unknown(new Input.Delete(KEY));
        responded(new Input.Get(KEY), new Output.Value(Optional.empty()), 14);
        happened(PUT_A, PUT_B, DELETE);
        assertThat(wrong()).isEmpty();
    }

    @Test
    void a_stale_read_is_found_by_search_and_by_replay() {
        responded(put("a"), CHANGED, 11);
        responded(put("b"), CHANGED, 12);
        responded(new Input.Get(KEY), value("a"), 11);
        happened(PUT_A, PUT_B);
        assertThat(wrong()).containsExactly("linearizable, by search", "linearizable, by replay");
    }

    @Test
    void a_lost_write_is_found_even_without_reads() {
        responded(put("a"), CHANGED, 11);
        happened();
        assertThat(wrong()).containsExactly("acknowledged writes are present");
    }

    @Test
    void a_refused_write_that_was_done_is_found() {
        refused.add(new NumberedRequest(1, put("a")));
        happened(PUT_A);
        assertThat(wrong()).containsExactly("refused writes are absent", "no unexpected writes");
    }

    @Test
    void a_write_that_was_done_twice_is_found() {
        unknown(put("a"));
        happened(PUT_A, new Change(12, KEY, Bytes.utf8("a"), 2));
        assertThat(wrong()).containsExactly("no unexpected writes");
    }

    @Test
    void an_unrequested_delete_is_found() {
        responded(put("a"), CHANGED, 11);
        happened(PUT_A, DELETE);
        assertThat(wrong()).containsExactly("no unexpected writes");
    }

    @Test
    void a_run_without_traffic_proves_nothing() {
        happened();
        assertThat(check(1)).containsExactly("enough puts and gets");
    }

    private static Input put(String value) {
        return new Input.Put(KEY, Bytes.utf8(value));
    }

    private static Output value(String value) {
        return new Output.Value(Optional.of(Bytes.utf8(value)));
    }

    private void responded(Input request, Output response, long revision) {
        NumberedRequest question = new NumberedRequest(++questions, request);
        history.invoke("client", question).responded(response);
        revisions.put(question.number(), revision);
    }

    private void unknown(Input request) {
        history.invoke("client" + questions, new NumberedRequest(++questions, request));
    }

    private void happened(Change... changes) {
        happened = List.of(changes);
    }

    private List<String> wrong() {
        return check(0);
    }

    private List<String> check(long responsesMin) {
        KeyValueEvidence evidence = new KeyValueEvidence(history.operations(), revisions, refused);
        return new KeyValueChecker(evidence, happened, N1)
                .check(responsesMin).stream()
                        .filter(finding -> !finding.isGood())
                        .map(Finding::checker)
                        .toList();
    }
}
