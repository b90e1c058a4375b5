package meridian.store.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Timestamp;
import meridian.raft.Command;
import meridian.raft.Entry;
import meridian.raft.Position;
import meridian.raft.StateMachine;
import meridian.store.Operation;
import meridian.store.Transaction;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.store.state.StoreMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreHostTest {
    @Test
    void a_crash_loses_all_that_the_simulation_has_not_persisted(@TempDir Path folder) {
        NodeId node = new NodeId("n1");
        StoreHost host = new StoreHost(folder);
        StateMachine machine = host.open(node);
        Transaction put = Transaction.of(Operation.Put.of(Bytes.utf8("key"), Bytes.wrap(new byte[4096])));
        Command command = Command.sessionless(StoreCodec.encode(new StoreCommand.Transact(put)));
        for (int index = 0; index < 2000; index++) {
            machine.apply(new Entry(new Position(1, index), new Timestamp(1000 + index), List.of(command)));
        }

        host.crash(node, machine);

        try (StoreMachine restarted = (StoreMachine) host.open(node)) {
            assertThat(restarted.applied()).isEqualTo(Position.START);
        }
    }
}
