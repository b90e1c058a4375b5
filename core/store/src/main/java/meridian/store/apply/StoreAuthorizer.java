package meridian.store.apply;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.StreamSupport;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.AccessProblem;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.Comparison;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Store;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.log.Part;
import meridian.store.log.ShardCommand;
import meridian.store.log.StoreCommand;

/**
 * Authorizes store commands and reads. This class defines the required permissions; the {@link Authorizer} of the same
 * state checks whether the caller has them.
 */
public final class StoreAuthorizer {
    private final Authorizer authorizer;
    private final boolean isNode;
    private final LongFunction<Iterable<Bytes>> leaseKeys;

    /** Cache by lease: one transaction may attach thousands of keys to a lease that has a million. */
    private final Map<Long, Optional<StoreError>> leases = new HashMap<>();

    /** @param leaseKeys finds the keys attached to a lease in the same state */
    public StoreAuthorizer(Access access, Caller caller, LongFunction<Iterable<Bytes>> leaseKeys) {
        this.authorizer = new Authorizer(access, caller);
        this.isNode = caller instanceof Caller.Node;
        this.leaseKeys = leaseKeys;
    }

    Optional<StoreError> refusal(StoreCommand command) {
        return switch (command) {
            case StoreCommand.Transact(Transaction transaction) -> refusal(transaction);
            case StoreCommand.Shard(ShardCommand.Execute execute) -> refusal(execute.part());
            case StoreCommand.Shard(ShardCommand.Prepare prepare) -> refusal(prepare.part());
            case StoreCommand.Shard(ShardCommand.Decide decide) -> refusal(decide.part());
            case StoreCommand.GrantLease _ -> login();
            case StoreCommand.RevokeLease(long id) -> login().or(() -> writingKeysOf(id));
            case StoreCommand.Compact _ -> admin();
            case StoreCommand.ChangeAccess(AccessChange change) -> refused(authorizer.change(change));
            case StoreCommand.ChangeAlarm(Store.AlarmChange change) ->
                change instanceof Store.AlarmChange.ListAll ? login() : admin();
            // Node-internal commands.
            case StoreCommand.ExpireLeases _,
                    StoreCommand.OpenSession _,
                    StoreCommand.CloseSession _,
                    StoreCommand.SetQuota _,
                    StoreCommand.AddMember _,
                    StoreCommand.ForgetMember _,
                    StoreCommand.RaiseFeatureLevel _,
                    StoreCommand.Checksum _,
                    StoreCommand.ChangeCatalogue _,
                    StoreCommand.AdoptAccess _,
                    StoreCommand.Shard _,
                    StoreCommand.OnBehalf _ ->
                isNode ? Optional.empty() : refused(Optional.of(AccessProblem.PERMISSION_DENIED));
        };
    }

    public Optional<StoreError> refusal(Part part) {
        Optional<StoreError> refusal = refusal(part.transaction());
        for (KeyRange range : part.laterReads()) {
            refusal = refusal.or(() -> read(range));
        }
        return refusal;
    }

    /** As in etcd, both branches must be allowed, whichever is taken: a refusal must not depend on the data. */
    public Optional<StoreError> refusal(Transaction transaction) {
        if (authorizer.isOpen()) {
            return Optional.empty();
        }
        for (Comparison comparison : transaction.comparisons()) {
            Optional<StoreError> refusal =
                    comparison.range().equals(Part.ELSEWHERE) ? Optional.empty() : read(comparison.range());
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return login().or(() -> refusal(transaction.then())).or(() -> refusal(transaction.otherwise()));
    }

    private Optional<StoreError> refusal(List<Operation> steps) {
        for (Operation step : steps) {
            Optional<StoreError> refusal = switch (step) {
                case Operation.Put put -> refusal(put);
                case Operation.Delete(KeyRange range, boolean withPrevious) ->
                    write(range).or(() -> withPrevious ? read(range) : Optional.empty());
                case Operation.Read(RangeQuery query) -> read(query.range());
                case Operation.Nested(Transaction nested) -> refusal(nested);
            };
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    private Optional<StoreError> refusal(Operation.Put put) {
        KeyRange key = KeyRange.single(put.key());
        return write(key)
                .or(() -> put.withPrevious() ? read(key) : Optional.empty())
                .or(() -> tying(put.lease()));
    }

    /** A lease's keys are deleted together, so attaching a key requires write permission on all of them. */
    private Optional<StoreError> tying(long lease) {
        return lease == 0 ? Optional.empty() : leases.computeIfAbsent(lease, this::writingKeysOf);
    }

    public Optional<StoreError> read(KeyRange range) {
        return use(Permission.KEYS, Permission.Action.READ, range);
    }

    Optional<StoreError> write(KeyRange range) {
        return use(Permission.KEYS, Permission.Action.WRITE, range);
    }

    public Optional<StoreError> use(String kind, Permission.Action action, KeyRange names) {
        return refused(authorizer.use(kind, action, names));
    }

    /** @param lease the lease attached to writes in the range, or 0 */
    public Optional<StoreError> use(Permission.Action action, KeyRange range, long lease) {
        return use(Permission.KEYS, action, range).or(() -> tying(lease));
    }

    public Optional<StoreError> reading(List<Bytes> keys) {
        return keys.stream().flatMap(key -> read(KeyRange.single(key)).stream()).findFirst();
    }

    /** A lease may have very many keys; they are not scanned if the caller may write all keys. */
    private Optional<StoreError> writingKeysOf(long lease) {
        if (authorizer.isUnlimited()) {
            return Optional.empty();
        }
        return StreamSupport.stream(leaseKeys.apply(lease).spliterator(), false)
                .flatMap(key -> write(KeyRange.single(key)).stream())
                .findFirst();
    }

    public Optional<StoreError> login() {
        return refused(authorizer.login());
    }

    public Optional<StoreError> admin() {
        return refused(authorizer.admin());
    }

    public Optional<StoreError> owner() {
        return refused(authorizer.owner());
    }

    /** While access control is off, whoever may change users and roles could make themselves root. */
    public Optional<StoreError> changeAsOwner(AccessChange change) {
        return authorizer.isOpen() ? owner() : refused(authorizer.change(change));
    }

    public Optional<StoreError> viewUser(String name) {
        return refused(authorizer.viewUser(name));
    }

    public Optional<StoreError> viewRole(String role) {
        return refused(authorizer.viewRole(role));
    }

    private static Optional<StoreError> refused(Optional<AccessProblem> problem) {
        return problem.map(StoreError.AccessRefused::new);
    }
}
