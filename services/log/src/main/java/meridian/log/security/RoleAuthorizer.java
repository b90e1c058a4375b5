package meridian.log.security;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.AuditEntry;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.component.Grant;
import meridian.log.security.Decisions.Who;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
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

/**
 * Decides by the cluster's roles what a Kafka client may do. An answer is good for a second, because each request asks several
 * times; it is good for longer while the store cannot be asked.
 */
public final class RoleAuthorizer implements Authorizer {
    static final String TOPIC = "topic";
    static final String GROUP = "group";
    static final String TRANSACTION = "transaction";
    /** Of the brokers as a whole, which only root may use unless somebody is granted it. */
    static final String CLUSTER = "kafka";

    /** All names, as etcd's requests write it. */
    private static final KeyRange ALL = KeyRange.from(Bytes.wrap(new byte[1]));

    /** What root may. */
    private static final List<Permission> EVERYTHING = Stream.of(TOPIC, GROUP, TRANSACTION, CLUSTER)
            .map(kind -> new Permission(kind, Permission.Action.ADMIN, ALL.start(), ALL.start()))
            .toList();

    private static final Duration GOOD = Duration.ofSeconds(1);
    private static final int ANSWERS_MAX = 20_000;

    /** A longer name is not cached, and is truncated in the audit log. A topic's name has at most 249 characters. */
    private static final int NAME_LENGTH_MAX = 256;

    private final Map<Question, Answer> answers = new ConcurrentHashMap<>();

    private record Question(Who who, String kind, Permission.Action action, String name) {}

    private record Answer(boolean allowed, long nanos) {}

    /** What has to be allowed for an operation. */
    private record Need(String kind, Permission.Action action) {}

    @Override
    public void configure(Map<String, ?> configs) {
        // All that it needs it finds in the hooks.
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
        KafkaPrincipal principal = context.principal();
        if (principal.getPrincipalType().equals(PrincipalBuilder.NODE)) {
            return AuthorizationResult.ALLOWED;
        }
        Who who = new Who(
                principal.equals(KafkaPrincipal.ANONYMOUS) ? "" : principal.getName(),
                context.clientAddress().isLoopbackAddress());
        ResourceType type = action.resourcePattern().resourceType();
        String name = action.resourcePattern().name();
        boolean allowed = isForEverybody(context, type, action.operation()) || may(who, type, action.operation(), name);
        if (!allowed && action.logIfDenied()) {
            NodeHooks.current()
                    .decisions()
                    .refused(new AuditEntry(
                            who.user(),
                            context.clientAddress().getHostAddress(),
                            "Kafka/" + ApiKeys.forId(context.requestType()).name,
                            type.name().toLowerCase(Locale.ROOT) + " "
                                    + name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX)),
                            AuditEntry.Outcome.REFUSED,
                            action.operation() + " is not allowed"));
        }
        return allowed ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED;
    }

    /** Kafka also asks for DESCRIBE on the cluster to list all groups, partitions and ACLs, which needs a permission. */
    private static boolean isForEverybody(
            AuthorizableRequestContext context, ResourceType type, AclOperation operation) {
        return type == ResourceType.CLUSTER
                && (operation == AclOperation.IDEMPOTENT_WRITE
                        || (operation == AclOperation.DESCRIBE
                                && context.requestType() == ApiKeys.DESCRIBE_CLUSTER.id));
    }

    private static Need need(ResourceType type, AclOperation operation) {
        Permission.Action action =
                switch (operation) {
                    case READ, DESCRIBE, DESCRIBE_CONFIGS -> Permission.Action.READ;
                    case WRITE -> Permission.Action.WRITE;
                    default -> Permission.Action.ADMIN;
                };
        return switch (type) {
            case TOPIC -> new Need(TOPIC, action);
            case GROUP -> new Need(GROUP, action);
            // There is nothing to read of them that writers need not know.
            case TRANSACTIONAL_ID ->
                new Need(TRANSACTION, action == Permission.Action.READ ? Permission.Action.WRITE : action);
            default -> new Need(CLUSTER, Permission.Action.ADMIN);
        };
    }

    private boolean may(Who who, ResourceType type, AclOperation operation, String name) {
        Need need = need(type, operation);
        return may(new Question(who, need.kind, need.action, name))
                // Whoever writes to a topic has to find it.
                || (operation == AclOperation.DESCRIBE
                        && type == ResourceType.TOPIC
                        && may(new Question(who, need.kind, Permission.Action.WRITE, name)));
    }

    private boolean may(Question question) {
        NodeHooks hooks = NodeHooks.current();
        Answer known = answers.get(question);
        if (known != null && hooks.ticker().since(known.nanos).compareTo(GOOD) < 0) {
            return known.allowed;
        }
        Optional<Boolean> decided = hooks.decisions().may(question.who, question.kind, question.action, question.name);
        if (decided.isPresent()) {
            if (answers.size() >= ANSWERS_MAX) {
                answers.clear();
            }
            if (question.name.length() <= NAME_LENGTH_MAX) {
                answers.put(question, new Answer(decided.get(), hooks.ticker().nanos()));
            }
            return decided.get();
        }
        return known != null && known.allowed;
    }

    @Override
    public AuthorizationResult authorizeByResourceType(
            AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
        // Asked for what does no harm by itself: each thing that is then done is asked for by its name.
        return AuthorizationResult.ALLOWED;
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
        return NodeHooks.current().decisions().grants().stream()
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

    /** As Kafka would have it; nothing for what it has no form for, such as names from one to another. */
    private static Stream<AclBinding> bindings(String user, Permission permission) {
        ResourceType type =
                switch (permission.kind()) {
                    case TOPIC -> ResourceType.TOPIC;
                    case GROUP -> ResourceType.GROUP;
                    case TRANSACTION -> ResourceType.TRANSACTIONAL_ID;
                    case CLUSTER -> ResourceType.CLUSTER;
                    default -> ResourceType.UNKNOWN;
                };
        if (type == ResourceType.UNKNOWN) {
            return Stream.of();
        }
        Stream<AclOperation> operations =
                switch (permission.action()) {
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
        // It holds nothing.
    }
}
