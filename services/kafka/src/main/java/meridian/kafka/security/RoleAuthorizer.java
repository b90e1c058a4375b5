package meridian.kafka.security;

import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.AuditEntry;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cluster.ResidencyTable;
import meridian.component.Grant;
import meridian.component.Topics;
import meridian.kafka.patch.ClientGuard;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/** Kafka authorizer based on the cluster's roles. It also refuses writes at the disk reserve. */
public final class RoleAuthorizer implements Authorizer {
    public static final String TOPIC = "topic";
    static final String GROUP = "group";
    static final String TRANSACTION = "transaction";
    /** The cluster resource, which only root may use unless it is granted. */
    static final String CLUSTER = "kafka";

    public static final List<String> KINDS = List.of(TOPIC, GROUP, TRANSACTION, CLUSTER);

    /** All names, in etcd's range notation. */
    private static final KeyRange ALL = KeyRange.from(Bytes.wrap(new byte[1]));

    /** Root's permissions. */
    private static final List<Permission> EVERYTHING = KINDS.stream()
            .map(kind -> new Permission(kind, Permission.Action.ADMIN, ALL.start(), ALL.start()))
            .toList();

    /** A longer name is truncated in the audit log. A topic's name has at most 249 characters. */
    private static final int NAME_LENGTH_MAX = 256;

    private final BrokerContext node = BrokerContext.current();

    /** The permission that an operation requires. */
    private record Need(String kind, Permission.Action action) {}

    @Override
    public void configure(Map<String, ?> configs) {
        // It has no settings.
    }

    @Override
    public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
        return server.endpoints().stream()
                .collect(Collectors.toMap(each -> each, _ -> CompletableFuture.<Void>completedFuture(null)));
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        return actions.stream().map(action -> authorize(context, action)).toList();
    }

    private AuthorizationResult authorize(AuthorizableRequestContext context, Action action) {
        Caller caller = caller(context.principal(), context.clientAddress());
        ResourceType type = action.resourcePattern().resourceType();
        String name = action.resourcePattern().name();
        if (type == ResourceType.TOPIC
                && !(caller instanceof Caller.Node)
                && node.restoring().includes(name)) {
            // Any other error would also fail the other topics of the request.
            return AuthorizationResult.DENIED;
        }
        boolean allowed = changesBroker(context, type)
                ? node.authorizer(caller).owner().isEmpty()
                : isPublic(context, type, action.operation()) || may(caller, type, action.operation(), name);
        if (allowed) {
            requireResidency(context, caller, action);
            requireDisk(context, type);
            return AuthorizationResult.ALLOWED;
        }
        if (action.logIfDenied()) {
            node.audit(new AuditEntry(
                    Caller.nameOf(caller),
                    context.clientAddress().getHostAddress(),
                    "Kafka/" + ApiKeys.forId(context.requestType()).name,
                    type.name().toLowerCase(Locale.ROOT) + " "
                            + name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX)),
                    AuditEntry.Outcome.REFUSED,
                    action.operation() + " is not allowed"));
        }
        return AuthorizationResult.DENIED;
    }

    /** Kafka's own placement knows no residencies, so only the nodes may add replicas of a restricted topic. */
    private void requireResidency(AuthorizableRequestContext context, Caller caller, Action action) {
        ResidencyTable table = node.residencies();
        if (caller instanceof Caller.Node || table.entries().isEmpty()) {
            return;
        }
        if (context.requestType() == ApiKeys.ALTER_PARTITION_REASSIGNMENTS.id && table.restrictsAny()) {
            throw new PolicyViolationException(
                    "The cluster has residencies: move a topic with meridian kafka topic set.");
        }
        String name = action.resourcePattern().name();
        if ((context.requestType() == ApiKeys.CREATE_PARTITIONS.id || context.requestType() == ApiKeys.CREATE_TOPICS.id)
                && action.resourcePattern().resourceType() == ResourceType.TOPIC
                && table.of(Topics.id(name)).restricts()) {
            throw new PolicyViolationException("Topic " + name
                    + " has a residency: create or change it with meridian kafka topic, or with its application.");
        }
    }

    /** A broker's settings can name files and classes. */
    private static boolean changesBroker(AuthorizableRequestContext context, ResourceType type) {
        return type == ResourceType.CLUSTER
                && (context.requestType() == ApiKeys.ALTER_CONFIGS.id
                        || context.requestType() == ApiKeys.INCREMENTAL_ALTER_CONFIGS.id);
    }

    /** A principal has only a name. {@link ClientGuard} closes its connection when its login is no longer valid. */
    public static Caller caller(KafkaPrincipal principal, InetAddress address) {
        if (principal.getPrincipalType().equals(PrincipalBuilder.NODE)) {
            return Caller.NODE;
        }
        if (!principal.equals(KafkaPrincipal.ANONYMOUS)) {
            return new Caller.Certified(principal.getName());
        }
        return BrokerContext.current().anonymous(address);
    }

    /** Kafka turns the exception into the error code of the response, and producers retry. */
    private void requireDisk(AuthorizableRequestContext context, ResourceType type) {
        if (context.requestType() == ApiKeys.PRODUCE.id && type == ResourceType.TOPIC) {
            node.diskRefusal().ifPresent(reason -> {
                throw new KafkaStorageException(reason);
            });
        }
    }

    /** Kafka also asks for DESCRIBE on the cluster to list all groups, partitions and ACLs, which needs a permission. */
    private static boolean isPublic(AuthorizableRequestContext context, ResourceType type, AclOperation operation) {
        return type == ResourceType.CLUSTER
                && operation == AclOperation.DESCRIBE
                && context.requestType() == ApiKeys.DESCRIBE_CLUSTER.id;
    }

    private static Need need(ResourceType type, AclOperation operation) {
        Permission.Action action = switch (operation) {
            case READ, DESCRIBE, DESCRIBE_CONFIGS -> Permission.Action.READ;
            case WRITE -> Permission.Action.WRITE;
            default -> Permission.Action.ADMIN;
        };
        return switch (type) {
            case TOPIC -> new Need(TOPIC, action);
            case GROUP -> new Need(GROUP, action);
            // Reading them reveals nothing that writers need not know.
            case TRANSACTIONAL_ID ->
                new Need(TRANSACTION, action == Permission.Action.READ ? Permission.Action.WRITE : action);
            default -> new Need(CLUSTER, Permission.Action.ADMIN);
        };
    }

    private boolean may(Caller caller, ResourceType type, AclOperation operation, String name) {
        Need need = need(type, operation);
        Predicate<Permission.Action> allows = action ->
                node.authorizer(caller).use(need.kind, action, Bytes.utf8(name)).isEmpty();
        return allows.test(need.action)
                // A producer has to find its topic.
                || (operation == AclOperation.DESCRIBE
                        && type == ResourceType.TOPIC
                        && allows.test(Permission.Action.WRITE));
    }

    /** Called before a producer gets an id. Each write is then authorized by its topic. */
    @Override
    public AuthorizationResult authorizeByResourceType(
            AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
        return node.authorizer(caller(context.principal(), context.clientAddress()))
                        .hasAny(need(type, operation).kind)
                ? AuthorizationResult.ALLOWED
                : AuthorizationResult.DENIED;
    }

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(
            AuthorizableRequestContext context, List<AclBinding> bindings) {
        return Collections.nCopies(
                bindings.size(), CompletableFuture.completedFuture(new AclCreateResult(elsewhere())));
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        return Collections.nCopies(filters.size(), CompletableFuture.completedFuture(new AclDeleteResult(elsewhere())));
    }

    private static SecurityDisabledException elsewhere() {
        return new SecurityDisabledException(
                "Permissions are changed by: meridian role grant ROLE read NAME --on topic");
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        return Grant.all(node.access()).stream()
                .flatMap(RoleAuthorizer::bindings)
                .filter(filter::matches)
                .toList();
    }

    private static Stream<AclBinding> bindings(Grant grant) {
        return grant.permission()
                .map(Stream::of)
                .orElseGet(EVERYTHING::stream)
                .flatMap(permission -> bindings(grant.user(), permission));
    }

    /**
     * Converts a permission to Kafka ACLs. There are none for permissions that ACLs cannot express, such as name
     * ranges.
     */
    private static Stream<AclBinding> bindings(String user, Permission permission) {
        ResourceType type = switch (permission.kind()) {
            case TOPIC -> ResourceType.TOPIC;
            case GROUP -> ResourceType.GROUP;
            case TRANSACTION -> ResourceType.TRANSACTIONAL_ID;
            case CLUSTER -> ResourceType.CLUSTER;
            default -> ResourceType.UNKNOWN;
        };
        if (type == ResourceType.UNKNOWN) {
            return Stream.of();
        }
        Stream<AclOperation> operations = switch (permission.action()) {
            case READ -> Stream.of(AclOperation.READ);
            case WRITE -> Stream.of(AclOperation.WRITE);
            case READ_WRITE -> Stream.of(AclOperation.READ, AclOperation.WRITE);
            case ADMIN -> Stream.of(AclOperation.ALL);
        };
        return pattern(type, permission).stream()
                .flatMap(pattern -> operations.map(operation -> new AclBinding(
                        pattern,
                        new AccessControlEntry(
                                KafkaPrincipal.USER_TYPE + ":" + user,
                                ResourcePattern.WILDCARD_RESOURCE,
                                operation,
                                AclPermissionType.ALLOW))));
    }

    private static Optional<ResourcePattern> pattern(ResourceType type, Permission permission) {
        if (permission.range().equals(ALL)) {
            return Optional.of(new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL));
        }
        if (permission.end().isEmpty()) {
            return Optional.of(new ResourcePattern(type, permission.name().toUtf8(), PatternType.LITERAL));
        }
        return permission.isPrefix()
                ? Optional.of(new ResourcePattern(type, permission.name().toUtf8(), PatternType.PREFIXED))
                : Optional.empty();
    }

    @Override
    public void close() {
        // Nothing to release.
    }
}
