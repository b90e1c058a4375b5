package meridian.node.application;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.api.ResourceGrant;
import meridian.api.ResourceKind;
import meridian.api.ResourceKind.NoStatus;
import meridian.component.Component;
import meridian.component.ResourceKinds;
import meridian.paxos.Content;
import meridian.server.config.Fields;
import meridian.server.config.Kind;

/** The section {@code role} of an application file: the grants of the application's role. */
final class AccountKind extends ResourceKind<AccountKind.Spec, ResourceKind.NoStatus> {
    private static final Pattern GRANT = Pattern.compile("(read|write|readwrite|admin) (?!keys )(\\S+) (\\S+)");

    private final ResourceKinds kinds;
    private final List<ResourceGrant> implied;

    /** @param grants sorted */
    record Spec(List<String> grants) {}

    /** @param implied the grants for the application's resources */
    AccountKind(List<Component<?>> components, List<ResourceGrant> implied) {
        super("role", "role", "", NoStatus.class);
        this.kinds = ResourceKinds.of(components.stream());
        this.implied = implied;
    }

    /** Returns a new list with the grants that every application has. */
    static List<ResourceGrant> defaults(List<Component<?>> components, String application) {
        return components.stream()
                .flatMap(each -> each.applicationGrants(application).stream())
                .collect(Collectors.toCollection(ArrayList::new));
    }

    @Override
    public Content content() {
        return Content.SINGLE;
    }

    @Override
    protected Spec read(Fields fields, Declaration declaration) {
        Kind<String> grant = Kind.of(
                "ACTION KIND NAME, such as 'read group shop-*', with a KIND of `role grant --on` other than keys",
                "read space:shop *",
                text -> {
                    Matcher parts = GRANT.matcher(text);
                    Declaration.require(parts.matches() && kinds.contains(parts.group(2)), "is not a grant");
                    return text;
                });
        Map<String, String> byResource = new HashMap<>();
        Stream.concat(
                        implied.stream().map(ResourceGrant::toString),
                        fields
                                .values(
                                        "grants",
                                        grant,
                                        "Further grants. One for a resource of the file replaces its default.")
                                .stream())
                .forEach(each -> byResource.put(each.substring(each.indexOf(' ')), each));
        return new Spec(byResource.values().stream().sorted().toList());
    }
}
