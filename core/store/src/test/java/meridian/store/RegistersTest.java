package meridian.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.paxos.Ballot;
import meridian.paxos.Change;
import meridian.paxos.Content;
import meridian.paxos.Register;
import meridian.paxos.RegisterState;
import meridian.store.apply.RegisterTransaction;
import meridian.store.apply.TransactionCheck;
import meridian.store.log.CommandResult;
import meridian.store.log.StoreCommand;
import meridian.store.rocks.DamagedData;
import meridian.store.rocks.RocksRegisters;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegistersTest {
    private static final Bytes KEY = Bytes.utf8("a");

    @Test
    void a_single_key_transaction_has_the_same_result_as_in_a_raft_space() {
        Twin twin = new Twin();
        RandomCommands commands = new RandomCommands(new SeededRandomness(1), twin);
        Map<Bytes, Content> contents = new HashMap<>();
        for (long revision = 2; revision < 3000; ) {
            if (commands.command(1) instanceof StoreCommand.Transact command
                    && TransactionCheck.refusal(command.transaction()).isEmpty()
                    && RegisterTransaction.of(command.transaction()).lack().isEmpty()) {
                RegisterTransaction change = RegisterTransaction.of(command.transaction());
                Content before = contents.getOrDefault(change.key(), Content.ABSENT);
                Content after = change.apply(before, revision);
                contents.put(change.key(), after);
                assertThat(value(change.reply(new Change.Applied(before, after))))
                        .as("%s", command)
                        .isEqualTo(value(((CommandResult.Given<?>) twin.run(command, 1, revision++)).reply()));
                commands.noteRevision();
            }
        }
    }

    private static Object value(Reply<?> reply) {
        return ((Reply.Done<?>) reply).value();
    }

    @Test
    void an_acceptor_keeps_what_it_has_synced_and_does_not_start_from_a_damaged_log(@TempDir Path folder) {
        Disk disk = Machine.disk();
        RocksRegisters.create(folder, MachineFixture.SMALL, disk);
        Register register = new Register(
                new Ballot(1, 2, 3), Ballot.NONE, new RegisterState(Content.ABSENT, List.of(), Ballot.NONE));
        try (RocksRegisters registers = new RocksRegisters(folder, MachineFixture.SMALL, disk)) {
            registers.put(Bytes.utf8("old"), register);
            registers.sync();
            registers.clear();
            registers.put(KEY, register);
            registers.sync();
            registers.remove(KEY);
        }
        try (RocksRegisters registers = new RocksRegisters(folder, MachineFixture.SMALL, disk)) {
            assertThat(registers.scan(KeyRange.ALL, 10)).containsExactly(Map.entry(KEY, register));
            registers.put(KEY, register);
            registers.sync();
        }
        disk.list(folder.resolve("registers")).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .forEach(log -> disk.overwrite(log, 30, new byte[] {99}));
        assertThatThrownBy(() -> new RocksRegisters(folder, MachineFixture.SMALL, disk))
                .isInstanceOf(DamagedData.class);
        disk.delete(folder.resolve("registers"));
        assertThatThrownBy(() -> new RocksRegisters(folder, MachineFixture.SMALL, disk))
                .isInstanceOf(DamagedData.class);
    }
}
