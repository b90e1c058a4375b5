package meridian.deploy.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.api.EmbeddedFile;
import meridian.api.EmbeddedKind;
import meridian.api.LocalFiles;
import meridian.api.Releases;
import meridian.api.ResourceKind;
import meridian.api.ResourceKind.NoStatus;
import meridian.autoscale.TargetKind;
import meridian.paxos.Content;
import meridian.run.Link;
import meridian.run.ProcessSpec;
import meridian.server.Json;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;

/** The sections {@code services} and {@code jobs} of an application file. */
public final class ProgramsKind extends EmbeddedKind<ResourceKind.NoStatus> {
    public static final ProgramsKind KIND = new ProgramsKind();

    private static final String DATABASES = "databases";
    private static final String CACHE = "cache";

    private ProgramsKind() {
        super("services and jobs", "services and jobs", Releases.PERMISSION, NoStatus.class);
    }

    @Override
    public Content content() {
        return Content.RELEASE;
    }

    @Override
    public String section() {
        return "releases";
    }

    @Override
    public ObjectNode schema() {
        return Programs.schema();
    }

    @Override
    public List<String> referencedSections() {
        return List.of(DATABASES, CACHE);
    }

    /** Each service and job gets its regions as a key, so that a change of the placement is a difference. */
    @Override
    public EmbeddedFile parse(Declaration declaration) {
        Tree file = declaration.settings();
        Tree sections = file.without(referencedSections());
        List<String> regions = TargetKind.regionsOfProcesses(declaration.inherited(), declaration.sites());
        Programs programs = Programs.parse(declaration.name(), sections, regions);
        programs.processes().keySet().forEach(name -> TargetKind.requireAllowed(programs.regionsOf(name), declaration));
        List<InvalidConfigException.Problem> problems = new ArrayList<>();
        programs.processes().forEach((name, process) -> {
            Tree keys = sections.get(programs.services().containsKey(name) ? Programs.SERVICES : Programs.JOBS)
                    .get(name);
            for (Link link : process.spec().needs().links()) {
                problemOf(link, file, programs).map(keys.get(Link.KEY)::problem).ifPresent(problems::add);
            }
            Tree near = keys.get(Near.KEY);
            if (near.isValue()
                    && !near.text().equals(Near.NONE)
                    && !file.get(DATABASES).has(near.text())) {
                problems.add(near.problem("the file has no database " + near.text()));
            }
        });
        InvalidConfigException.throwIfAny(problems);
        List<String> used = sections.entries().values().stream()
                .filter(section -> !section.entries().isEmpty())
                .map(Tree::key)
                .toList();
        return new EmbeddedFile(sections.only(used)
                .map(section -> section.map(keys -> withPlacement(keys, programs, file.get(DATABASES)))));
    }

    /** Most programs send many queries for each request, so by default they do not run far from their database. */
    private static Tree withPlacement(Tree keys, Programs programs, Tree databases) {
        List<String> regions = programs.regionsOf(keys.key());
        Tree placed = keys.with("regions", Json.tree(regions));
        if (keys.has("regions")
                || keys.has(Near.KEY)
                || regions.size() < 2
                || databases.entries().isEmpty()) {
            return placed;
        }
        ProcessSpec spec =
                Objects.requireNonNull(programs.processes().get(keys.key())).spec();
        String database = Stream.of(
                        spec.needs().links().stream().map(Link::database),
                        Stream.ofNullable(spec.env().get("PGDATABASE")),
                        databases.entries().keySet().stream())
                .flatMap(names -> names)
                .filter(databases::has)
                .findFirst()
                .orElseThrow();
        return placed.with(Near.KEY, Json.tree(database));
    }

    private static Optional<String> problemOf(Link link, Tree file, Programs programs) {
        if (programs.services().containsKey(link.host())) {
            return Optional.of(link.host() + " is the name of a service");
        }
        if (link.leadsToCache()) {
            return file.has(CACHE) ? Optional.empty() : Optional.of("the file has no section cache");
        }
        return file.get(DATABASES).has(link.database())
                ? Optional.empty()
                : Optional.of("the file has no database " + link.database());
    }

    @Override
    public String upload(String yaml, LocalFiles files) {
        JsonNode content;
        try {
            content = YamlText.parseUntrusted(yaml, _ -> {}).json();
            var _ = Releases.NAME.parser().apply(content.path("name").asText());
        } catch (IllegalArgumentException _) {
            // The node reports the problem, with its line.
            return yaml;
        }
        try (Uploads uploads = new Uploads(content.path("name").asText(), files)) {
            String text = yaml;
            for (String section : List.of(Programs.SERVICES, Programs.JOBS)) {
                for (Map.Entry<String, JsonNode> each : content.path(section).properties()) {
                    text = uploads.send(text, section, each.getKey(), each.getValue());
                }
            }
            return text;
        }
    }

    @Override
    public void configureDev(ObjectNode configuration, Path folder) {
        TargetKind.KIND.configureDev(configuration, folder);
        configuration.withObjectProperty("deploy").put("directory", folder.toString());
    }
}
