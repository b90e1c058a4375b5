package meridian.deploy.spec;

import java.util.Objects;
import meridian.run.ProcessSpec;
import java.util.ArrayList;
import java.util.Optional;
import meridian.run.Link;
import meridian.server.config.InvalidConfigException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.api.EmbeddedFile;
import meridian.api.EmbeddedKind;
import meridian.api.LocalFiles;
import meridian.api.Releases;
import meridian.api.ResourceKind;
import meridian.api.ResourceKind.NoStatus;
import meridian.autoscale.TargetKind;
import meridian.deploy.DeployApi;
import meridian.deploy.build.BuildArchive;
import meridian.deploy.build.BuildUpload;
import meridian.paxos.Content;
import meridian.run.ProcessSpec.Needs;
import meridian.server.Json;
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
            Tree keys = sections.get(programs.services().containsKey(name) ? Programs.SERVICES : Programs.JOBS).get(name);
            for (Link link : process.spec().needs().links()) {
                problemOf(link, file, programs).map(keys.get(Link.KEY)::problem).ifPresent(problems::add);
            }
            Tree near = keys.get(Near.KEY);
            if (near.isValue() && !near.text().equals(Near.NONE) && !file.get(DATABASES).has(near.text())) {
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
        if (keys.has("regions") || keys.has(Near.KEY) || regions.size() < 2 || databases.entries().isEmpty()) {
            return placed;
        }
        ProcessSpec spec = Objects.requireNonNull(programs.processes().get(keys.key())).spec();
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
        BuildUpload upload = new BuildUpload(content.path("name").asText(), files);
        Map<String, String> hashes = new HashMap<>();
        String text = yaml;
        for (String section : List.of(Programs.SERVICES, Programs.JOBS)) {
            for (Map.Entry<String, JsonNode> each : content.path(section).properties()) {
                JsonNode secrets = each.getValue().path("secrets");
                Stream.concat(
                                secrets.isArray() ? secrets.valueStream() : Stream.of(secrets),
                                each.getValue().path("secret-files").valueStream())
                        .map(JsonNode::asText)
                        .filter(name -> !name.isEmpty())
                        .forEach(name -> files.secrets()
                                .apply(name)
                                .ifPresent(value -> DeployApi.SET_SECRET.send(
                                        files.cluster(), new DeployApi.NewSecret(upload.application(), name, value))));
                JsonNode build = each.getValue().path("build");
                if (build.isTextual() && !build.asText().startsWith(Program.HASH_PREFIX)) {
                    String hash = hashes.computeIfAbsent(build.asText(), upload::send);
                    text = YamlText.withValue(
                            text, List.of(section, each.getKey(), "build"), Program.HASH_PREFIX + hash);
                }
                text = withUploadedFiles(text, section, each.getKey(), each.getValue(), upload);
            }
        }
        return text;
    }

    /** The files of an image become one build, so that they are stored, backed up and deleted as builds are. */
    private static String withUploadedFiles(
            String yaml, String section, String name, JsonNode keys, BuildUpload upload) {
        List<Map.Entry<String, JsonNode>> local = keys.path(Needs.FILES)
                .propertyStream()
                .filter(each ->
                        each.getValue().isTextual() && !each.getValue().asText().startsWith(Program.HASH_PREFIX))
                .limit(BuildArchive.SOURCES_MAX)
                .toList();
        if (local.isEmpty()) {
            return yaml;
        }
        String hash = upload.sendAll(
                "the files of " + name,
                local.stream().map(each -> each.getValue().asText()).toList());
        String text = yaml;
        for (int i = 0; i < local.size(); i++) {
            text = YamlText.withValue(
                    text,
                    List.of(section, name, Needs.FILES, local.get(i).getKey()),
                    Program.HASH_PREFIX + hash + "/" + BuildArchive.entryOfSource(i));
        }
        return text;
    }

    @Override
    public void configureDev(ObjectNode configuration, Path folder) {
        TargetKind.KIND.configureDev(configuration, folder);
        configuration.withObjectProperty("deploy").put("directory", folder.toString());
    }
}
