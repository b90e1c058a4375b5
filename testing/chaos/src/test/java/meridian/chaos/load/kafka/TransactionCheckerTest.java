package meridian.chaos.load.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import meridian.chaos.load.kafka.TransactionChecker.Outcome;
import meridian.chaos.load.kafka.TransactionChecker.Transaction;
import meridian.testkit.check.LogChecker.Read;
import org.junit.jupiter.api.Test;

class TransactionCheckerTest {
    private final List<Transaction> transactions = new ArrayList<>(List.of(
            new Transaction("a", 0, Outcome.COMMITTED),
            new Transaction("b", 0, Outcome.ABORTED),
            new Transaction("a", 1, Outcome.FAILED),
            new Transaction("b", 1, Outcome.UNKNOWN)));
    private final List<Read> topic = new ArrayList<>(whole("a", 0, 0));
    private final List<Read> meanwhile = new ArrayList<>(topic);

    private static List<Read> whole(String producer, long transaction, long offset) {
        return List.of(0, 1, 2).stream()
                .map(partition -> new Read(partition, offset, producer, transaction * 3 + partition))
                .toList();
    }

    private String problem() {
        return KafkaWorkload.checkTransactions(transactions, meanwhile, topic).problem();
    }

    @Test
    void a_transaction_with_an_unknown_outcome_may_be_present_or_absent() {
        assertThat(problem()).isEmpty();
        topic.addAll(whole("b", 1, 5));
        assertThat(problem()).isEmpty();
    }

    @Test
    void a_visible_message_of_an_aborted_transaction_fails() {
        topic.add(whole("b", 0, 1).getFirst());
        assertThat(problem()).contains("although it was aborted");
    }

    @Test
    void a_visible_transaction_that_was_never_committed_fails() {
        topic.addAll(whole("a", 1, 3));
        assertThat(problem()).contains("although it was aborted");
    }

    @Test
    void an_aborted_message_that_was_visible_only_for_a_while_fails() {
        meanwhile.add(whole("b", 0, 1).getFirst());
        assertThat(problem()).contains("aborted or lost later");
    }

    @Test
    void a_part_of_a_committed_transaction_fails() {
        topic.removeLast();
        assertThat(problem()).contains("only 2 of 3");
    }

    @Test
    void a_part_of_a_transaction_with_an_unknown_outcome_fails() {
        topic.add(whole("b", 1, 5).getFirst());
        assertThat(problem()).contains("only 1 of 3");
    }

    @Test
    void a_lost_transaction_fails() {
        transactions.add(new Transaction("a", 2, Outcome.COMMITTED));
        assertThat(problem()).contains("lost");
    }

    @Test
    void a_transaction_that_is_present_twice_fails() {
        topic.addAll(whole("a", 0, 7));
        assertThat(problem()).contains("twice");
    }

    @Test
    void a_run_without_an_abort_fails() {
        transactions.remove(1);
        assertThat(problem()).contains("no transaction was ABORTED");
    }

    @Test
    void a_run_without_a_commit_fails() {
        transactions.removeFirst();
        assertThat(problem()).contains("no transaction was COMMITTED");
    }
}
