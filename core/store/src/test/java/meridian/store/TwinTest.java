package meridian.store;

import static meridian.store.MachineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.base.Timestamp;
import meridian.raft.Command;
import meridian.raft.Entry;
import meridian.raft.Position;
import meridian.raft.StateMachine;
import meridian.store.log.CommandResult;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.store.rocks.MemoryBudget;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends random commands to the state machine, to its {@link Twin}, and to a second machine that gets each command in
 * its own entry. All must return the same results, across restarts, crashes and installed snapshots.
 */
class TwinTest {
    private static final int ENTRIES = 150;
    private static final int COMMANDS_MAX = 6;

    @TempDir
    Path temporary;

    @Test
    void the_machine_matches_its_twin() {
        compare(2, MachineFixture.SMALL);
    }

    /** A step ends after about four changes. */
    @Test
    void writing_entries_in_steps_changes_no_result() {
        compare(1, MachineFixture.SMALL.with(new MemoryBudget(0, 2500)));
    }

    private void compare(int seeds, StorageConfig storage) {
        Seeds.forEach(Seeds.of(seeds), seed -> {
            try (Run run = new Run(temporary.resolve("seed" + seed), new SeededRandomness(seed), storage)) {
                for (int i = 0; i < ENTRIES; i++) {
                    run.step();
                }
            }
        });
    }

    /** A command as it was sent, so that it can be sent again. */
    private record Sent(Command command, Bytes response) {}

    private static final class Run implements AutoCloseable {
        private final Path folder;
        private final StorageConfig storage;
        private final SeededRandomness randomness;
        private final Twin twin = new Twin();
        private final RandomCommands random;
        private final List<Entry> log = new ArrayList<>();
        private final StoreMachine single;
        private final Map<Long, Long> nextNumbers = new HashMap<>();
        private final Map<Long, Long> settled = new HashMap<>();
        private final List<Sent> sent = new ArrayList<>();
        private final Set<Command> withUnknownSession = new HashSet<>();
        private StoreMachine machine;
        private int folders;
        private long singleIndex;
        private long term = 1;
        private long clock = 100;

        Run(Path folder, SeededRandomness randomness, StorageConfig storage) {
            this.folder = folder;
            this.randomness = randomness;
            this.random = new RandomCommands(randomness, twin);
            this.storage = storage;
            this.machine = open(nextFolder());
            this.single = StoreMachine.open(folder.resolve("single"), MachineFixture.SMALL, Machine.disk());
        }

        private StoreMachine open(Path state) {
            return StoreMachine.open(state, storage, Machine.disk());
        }

        private Path nextFolder() {
            folders++;
            return folder.resolve("machine" + folders);
        }

        private Path currentFolder() {
            return folder.resolve("machine" + folders);
        }

        void step() {
            applyEntry();
            compareReads();
            disturb();
        }

        private void applyEntry() {
            term += randomness.chance(0.05) ? 1 : 0;
            clock += randomness.between(-20, 50);
            clock = Math.max(1, clock);
            List<Command> commands = new ArrayList<>();
            List<CommandResult<?>> expected = new ArrayList<>();
            for (int i = 1 + randomness.nextInt(COMMANDS_MAX); i > 0; i--) {
                add(commands, expected);
            }
            Entry entry = new Entry(new Position(term, log.size()), new Timestamp(clock), commands);
            log.add(entry);
            List<Bytes> responses = machine.apply(entry);
            for (int i = 0; i < commands.size(); i++) {
                Command command = commands.get(i);
                assertThat(decode(command, responses.get(i)))
                        .as("the answer to %s", StoreCodec.decode(command.body()))
                        .isEqualTo(expected.get(i));
                assertThat(applySingly(command, clock + i)).isEqualTo(responses.get(i));
                if (command.session() != Command.NO_SESSION) {
                    sent.add(new Sent(command, responses.get(i)));
                }
            }
        }

        private Bytes applySingly(Command command, long timestamp) {
            Entry entry = new Entry(new Position(term, singleIndex++), new Timestamp(timestamp), List.of(command));
            return single.apply(entry).getFirst();
        }

        private void add(List<Command> commands, List<CommandResult<?>> expected) {
            long timestamp = clock + commands.size();
            // A random session ID may be issued later. Its rejected commands were never applied, so they are no
            // duplicates.
            sent.removeIf(it -> withUnknownSession.contains(it.command())
                    && twin.knows(it.command().session()));
            if (!sent.isEmpty() && randomness.chance(0.1)) {
                Sent again = randomness.pick(sent);
                commands.add(again.command());
                expected.add(expectedAgain(again));
                return;
            }
            StoreCommand command = random.command(term);
            boolean opensOrCloses =
                    command instanceof StoreCommand.OpenSession || command instanceof StoreCommand.CloseSession;
            if (opensOrCloses || randomness.chance(0.5)) {
                commands.add(Command.sessionless(StoreCodec.encode(command)));
                expected.add(run(command, timestamp));
            } else {
                addInSession(command, timestamp, commands, expected);
            }
        }

        private void addInSession(
                StoreCommand command, long timestamp, List<Command> commands, List<CommandResult<?>> expected) {
            long session = random.session();
            long number = nextNumbers.merge(session, 1L, Long::sum);
            long settledBelow = Math.max(1, number - randomness.nextInt(20));
            settled.merge(session, settledBelow, Math::max);
            commands.add(new Command(session, number, settledBelow, StoreCodec.encode(command)));
            if (twin.knows(session)) {
                expected.add(run(command, timestamp));
            } else {
                withUnknownSession.add(commands.getLast());
                expected.add(new CommandResult.SessionExpired<>());
            }
        }

        private CommandResult<?> run(StoreCommand command, long timestamp) {
            CommandResult<?> response = twin.run(command, term, timestamp);
            random.noteRevision();
            return response;
        }

        /** The first result, unless the session has expired or has settled the number. */
        private CommandResult<?> expectedAgain(Sent again) {
            long session = again.command().session();
            boolean isSettled = again.command().number() < settled.getOrDefault(session, 1L);
            return !twin.knows(session) || isSettled
                    ? new CommandResult.SessionExpired<>()
                    : decode(again.command(), again.response());
        }

        private static CommandResult<?> decode(Command command, Bytes response) {
            return decode(StoreCodec.decode(command.body()), response);
        }

        private static CommandResult<?> decode(StoreCommand command, Bytes response) {
            return switch (command) {
                case StoreCommand.OnBehalf(Caller _, StoreCommand inner) -> decode(inner, response);
                case StoreCommand.Transact _ -> ResultCodec.TRANSACTION.decode(response);
                case StoreCommand.GrantLease _ -> ResultCodec.LEASE.decode(response);
                case StoreCommand.ChangeAlarm _ -> ResultCodec.ALARMS.decode(response);
                case StoreCommand.AddMember _, StoreCommand.ForgetMember _ -> ResultCodec.UNSTARTED.decode(response);
                case StoreCommand.Compact _,
                        StoreCommand.RevokeLease _,
                        StoreCommand.ExpireLeases _,
                        StoreCommand.OpenSession _,
                        StoreCommand.CloseSession _,
                        StoreCommand.ChangeAccess _,
                        StoreCommand.RaiseFeatureLevel _,
                        StoreCommand.Checksum _,
                        StoreCommand.ChangeCatalogue _,
                        StoreCommand.AdoptAccess _,
                        StoreCommand.Shard _,
                        StoreCommand.SetQuota _ -> ResultCodec.NUMBER.decode(response);
            };
        }

        private void compareReads() {
            try (View view = machine.view();
                    View other = single.view()) {
                assertThat(view.revision()).isEqualTo(twin.revision());
                assertThat(view.size()).isEqualTo(twin.size());
                assertThat(view.leases()).isEqualTo(twin.leases());
                twin.leases()
                        .forEach(lease ->
                                assertThat(value(view.leaseKeys(lease.id()))).isEqualTo(twin.leaseKeys(lease.id())));
                for (int i = 0; i < 5; i++) {
                    RangeQuery query = random.query();
                    assertThat(withoutHeader(view.read(query)))
                            .as("%s", query)
                            .isEqualTo(withoutHeader(twin.read(query)));
                }
                assertThat(view.hash(0)).isEqualTo(other.hash(0));
                long at = random.revision();
                assertThat(view.hash(at)).isEqualTo(other.hash(at));
                compareChanges(view);
            }
        }

        private static Object withoutHeader(Reply<Result.Read> reply) {
            return switch (reply) {
                case Reply.Done<Result.Read>(Result.Read read, Reply.Header header) -> List.of(read, header.revision());
                case Reply.Refused<Result.Read>(StoreError error) -> error;
                case Reply<Result.Read> other -> other;
            };
        }

        private void compareChanges(View view) {
            long from = Math.max(random.revision(), twin.compacted());
            KeyRange range = random.range();
            List<WatchEvent> reported = new ArrayList<>();
            for (long next = from; next <= view.revision(); ) {
                Watcher.Batch batch = value(view.changes(next, range, true, randomness.nextInt(300)));
                reported.addAll(batch.events());
                assertThat(batch.revision()).isGreaterThanOrEqualTo(next);
                next = batch.revision() + 1;
            }
            assertThat(reported)
                    .isEqualTo(twin.events(from).stream()
                            .filter(event -> range.contains(event.keyValue().key()))
                            .map(event -> event.revision() == twin.compacted()
                                    ? new WatchEvent(event.kind(), event.keyValue(), Optional.empty())
                                    : event)
                            .toList());
        }

        private void disturb() {
            switch (randomness.nextInt(40)) {
                case 0 -> restart();
                case 1, 2 -> crash();
                case 3 -> install();
                case 4, 5, 6 -> machine.persist();
                case 7 -> machine.defragment();
                case 8 -> skip();
                default -> {}
            }
        }

        private void skip() {
            Entry nothing = new Entry(new Position(term, log.size()), new Timestamp(0), List.of());
            log.add(nothing);
            machine.skip(nothing.position());
        }

        private void restart() {
            machine.close();
            machine = open(currentFolder());
            replay();
        }

        /** Restarts from the files as they are, as after a crash. */
        private void crash() {
            Position durable = machine.durable();
            Path before = currentFolder();
            Path after = nextFolder();
            CrashCopy.take(before, after);
            machine.close();
            machine = open(after);
            assertThat(machine.applied().index()).isGreaterThanOrEqualTo(durable.index());
            replay();
        }

        private void install() {
            try (StateMachine.Snapshot snapshot = machine.snapshot()) {
                StoreMachine other = open(nextFolder());
                other.install(snapshot.folder());
                assertThat(other.applied()).isEqualTo(snapshot.position());
                machine.close();
                machine = other;
            }
            replay();
        }

        private void replay() {
            for (Entry entry : log) {
                if (entry.position().index() <= machine.applied().index()) {
                    continue;
                }
                if (entry.commands().isEmpty()) {
                    machine.skip(entry.position());
                } else {
                    machine.apply(entry);
                }
            }
        }

        @Override
        public void close() {
            machine.close();
            single.close();
        }
    }
}
