package meridian.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import meridian.base.Clock;
import meridian.base.Disk;
import meridian.base.Machine;

/** The table of long runs, which is the first one on its page. The newest run comes first. */
public final class RunLog {
    private static final Path PAGE = Path.of("docs", "reliability.md");
    private static final DateTimeFormatter DAY = DateTimeFormatter.ISO_LOCAL_DATE.withZone(ZoneOffset.UTC);

    private final Path page;
    private final String commit;
    private final Clock clock;
    private final Disk disk;

    /** @param commit of the sources that ran */
    public RunLog(Path page, String commit, Clock clock, Disk disk) {
        this.page = page;
        this.commit = commit;
        this.clock = clock;
        this.disk = disk;
    }

    /** @param home the folder of the sources */
    public static RunLog of(Path home) {
        return new RunLog(home.resolve(PAGE), commit(home), Machine.clock(), Machine.disk());
    }

    /** Adds a row for a run. Returns the page. */
    public Path add(String what, long minutes, long violations) {
        String day = DAY.format(Instant.ofEpochMilli(clock.unixMillis()));
        String found = violations == 0 ? "nothing" : "**violations: " + violations + "**";
        StringBuilder text = new StringBuilder(new String(disk.read(page), StandardCharsets.UTF_8));
        int firstRow = text.indexOf("\n", text.indexOf("\n|---") + 1) + 1;
        text.insert(firstRow, "| %s | %s | %d | %s | %s |\n".formatted(day, what, minutes, commit, found));
        disk.replace(page, text.toString().getBytes(StandardCharsets.UTF_8));
        return page;
    }

    /** Marked if the working tree is dirty. */
    private static String commit(Path home) {
        try {
            Process git = new ProcessBuilder("git", "describe", "--always", "--dirty", "--exclude=*")
                    .directory(home.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String response = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return git.waitFor() == 0 ? response : "not known";
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot get the git commit of " + home, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while running git", e);
        }
    }
}
