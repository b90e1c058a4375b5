package meridian.chaos.load;

import io.etcd.jetcd.api.KeyValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.chaos.base.Folders;
import meridian.testkit.Bank;
import meridian.testkit.History;
import meridian.testkit.ListAppend;
import meridian.testkit.ListAppend.Step;

/** The lists and accounts in the store, and their clients' history. Thread-safe. */
final class TransactionHistory {
    static final long BALANCE = 100;
    private static final int LISTS = 4;
    private static final int ACCOUNTS = 4;

    /** The minimum of list transactions, of audits and of transfers, or the round proves nothing. */
    private static final long DONE_MIN = 20;

    private final String prefix;
    private final List<String> accounts;
    private final Bank bank;
    private final History<List<Step>, List<List<Long>>> lists = new History<>();
    private final List<String> wrongAudits = new ArrayList<>();
    private final AtomicLong values = new AtomicLong();
    private final AtomicLong audits = new AtomicLong();
    private final AtomicLong transfers = new AtomicLong();
    private final AtomicLong unknownTransfers = new AtomicLong();
    private final AtomicLong answeredLists = new AtomicLong();
    private final AtomicLong generation = new AtomicLong();

    TransactionHistory(String prefix) {
        this.prefix = prefix;
        this.accounts = IntStream.range(0, ACCOUNTS)
                .mapToObj(i -> prefix + "account/" + i)
                .toList();
        this.bank = new Bank(new HashSet<>(accounts), BALANCE * ACCOUNTS);
    }

    List<String> accounts() {
        return accounts;
    }

    Bytes allAccounts() {
        return Bytes.utf8(prefix + "account/");
    }

    /** Replaces the lists, which have become long, with new ones. */
    void renewLists() {
        generation.incrementAndGet();
    }

    /** The current key prefix of the lists. */
    String listPrefix() {
        return prefix + "list" + generation.get() + "/";
    }

    static List<String> lists(String listPrefix) {
        return IntStream.range(0, LISTS).mapToObj(i -> listPrefix + i).toList();
    }

    History<List<Step>, List<List<Long>>> lists() {
        return lists;
    }

    /** A unique value. */
    long nextValue() {
        return values.incrementAndGet();
    }

    /** Records an atomic read of all accounts; empty if they do not exist yet. */
    Map<String, Long> audit(List<KeyValue> found) {
        Map<String, Long> balances = new TreeMap<>();
        found.forEach(it -> balances.put(
                it.getKey().toStringUtf8(), Long.parseLong(it.getValue().toStringUtf8())));
        return audit(balances);
    }

    Map<String, Long> audit(Map<String, Long> balances) {
        if (!balances.isEmpty()) {
            try {
                bank.require(balances);
            } catch (AssertionError e) {
                noteWrong(String.valueOf(e.getMessage()));
            }
            audits.incrementAndGet();
        }
        return balances;
    }

    private synchronized void noteWrong(String audit) {
        wrongAudits.add(audit);
    }

    synchronized List<String> wrongAudits() {
        return List.copyOf(wrongAudits);
    }

    void listsAnswered() {
        answeredLists.incrementAndGet();
    }

    void transferred() {
        transfers.incrementAndGet();
    }

    void transferUnknown() {
        unknownTransfers.incrementAndGet();
    }

    List<Finding> verify() {
        return List.of(
                Finding.of(
                        "enough transactions",
                        () -> Finding.require(
                                Stream.of(answeredLists, audits, transfers).allMatch(done -> done.get() >= DONE_MIN),
                                "only %s transactions on lists, %s audits and %s transfers were done, not %d each",
                                answeredLists,
                                audits,
                                transfers,
                                DONE_MIN)),
                Finding.of("transactions are strictly serializable", () -> ListAppend.require(lists.everything())),
                Finding.of(
                        "the total balance is constant",
                        () -> Finding.require(wrongAudits().isEmpty(), "%s", wrongAudits())));
    }

    void save(Path folder, String name) {
        Folders.write(folder.resolve(name + ".txt"), Finding.lines(lists.everything()));
        Folders.write(folder.resolve(name + "-audits.txt"), Finding.lines(wrongAudits()));
    }

    Workload.Count count() {
        long unknown =
                lists.operations().stream().filter(it -> !it.hasResponse()).count();
        return new Workload.Count(
                answeredLists.get() + transfers.get() + audits.get(), unknown + unknownTransfers.get());
    }

    static List<Long> list(String value) {
        return Stream.of(value.split(" ")).map(Long::parseLong).toList();
    }

    static Bytes value(List<Long> list) {
        return Bytes.utf8(list.stream().map(String::valueOf).collect(Collectors.joining(" ")));
    }
}
