package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the links in all Markdown files, and that the documents agree with each other. */
class LinksTest {
    private static final Path ROOT = Path.of("../..");
    private static final Set<String> SKIPPED = Set.of(".git", "target", "node_modules", "data");
    private static final String CHINESE = ".zh-CN.md";
    private static final Pattern CODE = Pattern.compile("(?ms)^```.*?^```$");
    private static final Pattern LOCAL_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    @Test
    void every_link_leads_to_a_file_and_its_heading() throws IOException {
        assertThat(pages(ROOT)).hasSizeGreaterThan(200);
        assertThat(brokenLinks(ROOT)).isEmpty();
    }

    @Test
    void a_missing_file_and_a_missing_heading_are_noticed(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("a.md"), "# It's `one`\n[a](#its-one) [b](a.md#two) [c](b.md)");

        assertThat(brokenLinks(folder)).containsExactly("a.md: a.md#two", "a.md: b.md");
    }

    @Test
    void the_first_page_lists_all_tutorials_guides_references_and_explanations() throws IOException {
        Path docs = ROOT.resolve("docs");
        String first = Files.readString(docs.resolve("README.md"));
        for (String folder : List.of("tutorials", "guides", "reference", "explanation")) {
            for (Path page : pages(docs.resolve(folder))) {
                assertThat(first).contains("(" + docs.relativize(page) + ")");
            }
        }
    }

    @Test
    void the_application_in_the_readme_is_the_one_that_the_tutorial_deploys() throws IOException {
        String application = Files.readString(ROOT.resolve("README.md"))
                .split("```yaml\n", -1)[1]
                .split("```", -1)[0];

        assertThat(Files.readAllLines(ROOT.resolve("docs/tutorials/deploy.md")))
                .containsSubsequence(application.lines().toList());
    }

    @Test
    void a_chinese_page_has_the_commands_and_examples_of_the_english_one() throws IOException {
        List<Path> translations = pages(ROOT).stream()
                .filter(page -> page.toString().endsWith(CHINESE))
                .toList();

        assertThat(translations).hasSizeGreaterThan(2);
        for (Path page : translations) {
            Path english = Path.of(page.toString().replace(CHINESE, ".md"));
            assertThat(codeWithoutComments(page)).as("%s", page).isNotEmpty().isEqualTo(codeWithoutComments(english));
        }
    }

    private static List<String> codeWithoutComments(Path page) throws IOException {
        return CODE.matcher(Files.readString(page))
                .results()
                .flatMap(block -> block.group().lines())
                .map(line -> line.replaceFirst(" +# .*", ""))
                .toList();
    }

    private static List<String> brokenLinks(Path root) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages(root)) {
            for (String link : matches(LOCAL_LINK, page)) {
                String[] parts = link.split("#", 2);
                Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
                if (!Files.exists(target)
                        || (parts.length > 1 && !anchors(target).contains(parts[1]))) {
                    broken.add(root.relativize(page) + ": " + link);
                }
            }
        }
        return broken;
    }

    private static List<String> anchors(Path page) throws IOException {
        return matches(HEADING, page).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private static List<String> matches(Pattern pattern, Path page) throws IOException {
        String prose = CODE.matcher(Files.readString(page)).replaceAll("");
        return pattern.matcher(prose).results().map(match -> match.group(1)).toList();
    }

    private static List<Path> pages(Path root) throws IOException {
        List<Path> pages = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                return SKIPPED.contains(folder.getFileName().toString())
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(".md")) {
                    pages.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return pages;
    }
}
