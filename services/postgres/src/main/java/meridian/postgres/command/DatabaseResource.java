package meridian.postgres.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.component.application.ApplyContext;
import meridian.component.application.Declaration;
import meridian.component.application.FileSection;
import meridian.component.application.Quota;
import meridian.component.application.ResourceType;
import meridian.postgres.SqlApi;

/** The databases of an application file. */
public final class DatabaseResource implements ResourceType<DatabaseResource.Spec> {
    private static final Declaration.Reader<Spec> READER =
            (_, placement) -> new Spec(placement.home(), placement.survival().word());

    public record Spec(String home, String survive) {}

    @Override
    public FileSection section() {
        return new FileSection("databases", "database", FileSection.Content.DATA);
    }

    @Override
    public ObjectNode schema() {
        return Declaration.schema(READER, "A PostgreSQL database");
    }

    @Override
    public Spec parse(Declaration declaration) {
        return declaration.read(READER);
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return name.matches(SqlApi.NAME)
                ? Optional.empty()
                : Optional.of(
                        "a name has up to 40 lower-case letters, digits, dashes and underscores, and is none of PostgreSQL's own");
    }

    @Override
    public Optional<Quota> quota(ApplyContext context) {
        return Optional.of(SqlApi.QUOTA.send(context.cluster(), true));
    }

    @Override
    public Set<String> names(ApplyContext context) {
        return Stream.of(SqlApi.LIST.send(context.cluster(), true))
                .map(SqlApi.Status::name)
                .collect(Collectors.toSet());
    }

    @Override
    public Spec get(ApplyContext context, String name) {
        SqlApi.Status status = SqlApi.STATUS.send(context.cluster(), name);
        return new Spec(status.home(), context.declaredSurvival(status.survive()));
    }

    @Override
    public Set<String> immutableKeys() {
        return Set.of("survive");
    }

    @Override
    public void check(ApplyContext context, String name, Optional<Spec> current, Spec wanted) {
        if (current.isEmpty()) {
            SqlApi.CHECK.send(context.cluster(), new SqlApi.Create(name, wanted.home, wanted.survive, null));
        }
    }

    @Override
    public void apply(ApplyContext context, String name, Optional<Spec> current, Spec wanted) {
        if (current.isEmpty()) {
            SqlApi.CREATE.send(context.cluster(), new SqlApi.Create(name, wanted.home, wanted.survive, null));
            DatabaseCommand.await(context.cluster(), name, DatabaseCommand.RESTART_TIMEOUT, DatabaseCommand::commits);
        } else {
            SqlApi.SET.send(context.cluster(), new SqlApi.Change(name, Map.of(), wanted.home, null, null));
        }
    }

    @Override
    public void delete(ApplyContext context, String name) {
        SqlApi.DELETE.send(context.cluster(), name);
    }

    @Override
    public List<String> grants(String name) {
        return List.of("readwrite database " + name);
    }
}
