package meridian.store.state;

import static meridian.store.MachineFixture.bytes;
import static meridian.store.MachineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import meridian.access.AccessChange;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.base.Timestamp;
import meridian.raft.Command;
import meridian.raft.Entry;
import meridian.raft.Position;
import meridian.store.KeyValue;
import meridian.store.MachineFixture;
import meridian.store.RandomCommands;
import meridian.store.RangeQuery;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Twin;
import meridian.store.WatchEvent;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An export imported elsewhere yields the same store, as far as clients can see. */
class ContentImportTest {
    private static final int COMMANDS = 400;

    @TempDir
    Path folder;

    private StoreMachine open(String name) {
        return StoreMachine.open(folder.resolve(name), MachineFixture.SMALL, Machine.disk());
    }

    @Test
    void random_content_is_the_same_elsewhere() {
        Seeds.forEach(Seeds.of(3), seed -> {
            try (StoreMachine from = open("from" + seed);
                    StoreMachine to = open("to" + seed)) {
                RandomCommands random = fill(from, new SeededRandomness(seed));
                from.export(new ContentImport(to));
                compare(from, to, random);
            }
        });
    }

    private static RandomCommands fill(StoreMachine machine, SeededRandomness randomness) {
        Twin twin = new Twin();
        RandomCommands random = new RandomCommands(randomness, twin);
        for (int i = 0; i < COMMANDS; i++) {
            StoreCommand command = random.command(1);
            apply(machine, command, 10L * i);
            twin.run(command, 1, 10L * i);
            random.noteRevision();
        }
        apply(machine, new StoreCommand.ChangeAccess(new AccessChange.AddRole("reader")), 0);
        Permission permission = new Permission(Permission.Action.READ, bytes("a"), bytes("b"));
        apply(machine, new StoreCommand.ChangeAccess(new AccessChange.GrantPermission("reader", permission)), 0);
        apply(machine, new StoreCommand.ChangeAccess(new AccessChange.AddUser("alice", "hash")), 0);
        apply(machine, new StoreCommand.ChangeAccess(new AccessChange.GrantRole("alice", "reader")), 0);
        return random;
    }

    private static void apply(StoreMachine machine, StoreCommand command, long timestamp) {
        Position next = new Position(1, machine.applied().index() + 1);
        machine.apply(
                new Entry(next, new Timestamp(timestamp), List.of(Command.sessionless(StoreCodec.encode(command)))));
    }

    private static void compare(StoreMachine from, StoreMachine to, RandomCommands random) {
        try (View before = from.view();
                View after = to.view()) {
            assertThat(after.revision()).isEqualTo(before.revision());
            assertThat(after.compactedRevision()).isEqualTo(before.compactedRevision());
            assertThat(after.leases()).isEqualTo(before.leases());
            before.leases()
                    .forEach(lease -> assertThat(value(after.leaseKeys(lease.id())))
                            .isEqualTo(value(before.leaseKeys(lease.id()))));
            assertThat(after.access().asChanges()).isEqualTo(before.access().asChanges());
            for (int i = 0; i < 20; i++) {
                RangeQuery query = random.query();
                assertThat(after.read(query).map(Result.Read::keyValues))
                        .as("%s", query)
                        .isEqualTo(before.read(query).map(Result.Read::keyValues));
            }
            assertThat(after.hash(0).map(Store.HashResult::hash))
                    .isEqualTo(before.hash(0).map(Store.HashResult::hash));
        }
    }

    @Test
    void changes_come_in_the_order_of_their_revisions() {
        try (StoreMachine machine = open("disorder")) {
            ContentImport content = new ContentImport(machine);
            content.change(WatchEvent.Kind.PUT, new KeyValue(bytes("a"), Bytes.EMPTY, 5, 5, 1, 0));
            KeyValue earlier = new KeyValue(bytes("b"), Bytes.EMPTY, 4, 4, 1, 0);
            assertThatThrownBy(() -> content.change(WatchEvent.Kind.PUT, earlier))
                    .isInstanceOf(ContentImport.Contradiction.class)
                    .hasMessageContaining("revision 4 comes after revision 5");
        }
    }
}
