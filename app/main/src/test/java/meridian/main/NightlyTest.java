package meridian.main;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/nightly} in a small repository, whose stages fail if a file {@code target/STAGE} exists. */
@Timeout(120)
class NightlyTest {
    @TempDir
    Path repository;

    private record Result(int code, String output) {
        List<String> stages() {
            return output.lines()
                    .filter(line -> line.startsWith("== ") && !line.equals("== tools"))
                    .map(line -> line.substring(3))
                    .toList();
        }
    }

    private Result shell(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-ec", script)
                .directory(repository.toFile())
                .redirectErrorStream(true);
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("PROJECT", Path.of("../..").toAbsolutePath().toString());
        builder.environment().put("TMPDIR", repository.resolve("target").toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.onExit().join().exitValue(), output);
    }

    private Result succeeds(String script) throws IOException {
        Result result = shell(script);
        assertThat(result.code).as(result.output).isZero();
        return result;
    }

    private Result fails(String script) throws IOException {
        Result result = shell(script);
        assertThat(result.code).as(result.output).isOne();
        return result;
    }

    @BeforeEach
    void createRepository() throws IOException {
        succeeds("""
                mkdir -p .ci/stages target store/src/{main,test}
                cp "$PROJECT"/.ci/{nightly,stage.sh,lib.sh} .ci/
                for name in tools recent old new; do printf '#!/bin/sh\\n[ ! -e target/%s ]' $name >.ci/stages/$name; done
                chmod +x .ci/stages/*
                cat >.ci/nightly-results <<END
                STAGE RESULT COMMIT SECONDS LAST-PASS
                recent ok 1234 1 2020-02-01T00:00:00Z
                old ok 1234 1900 2020-01-01T00:00:00Z
                new - - 0 -
                END
                echo target >.gitignore
                touch README.md store/src/{main,test}/code
                git init -q && git config user.name test && git config user.email test@localhost
                git add . && git commit -qm first
                """);
    }

    @Test
    void the_stage_with_the_oldest_pass_runs_first() throws IOException {
        succeeds(".ci/nightly old");
        assertThat(succeeds(".ci/nightly").stages()).containsExactly("new", "recent", "old");
    }

    @Test
    void a_stage_that_would_end_too_late_is_skipped() throws IOException {
        assertThat(succeeds(".ci/nightly --minutes 30").stages()).containsExactly("new", "recent");
        assertThat(fails(".ci/nightly --minutes 30 old").output).contains("No stage fits");
    }

    @Test
    void a_failure_is_recorded_and_does_not_stop_the_run() throws IOException {
        assertThat(fails("touch target/old; .ci/nightly").stages()).containsExactly("new", "old", "recent");
        assertThat(fails(".ci/nightly --status").output)
                .containsPattern("old +FAILED .* 2020-01-01")
                .contains("1 of 3 stages");
    }

    @Test
    void passes_of_several_runs_count_until_the_product_changes() throws IOException {
        succeeds(".ci/nightly old; echo | tee README.md store/src/test/code; git commit -qam tests");
        succeeds(".ci/nightly new recent; .ci/nightly --status");

        succeeds("echo >store/src/main/code; git commit -qam product");
        assertThat(fails(".ci/nightly --status").output).contains("outdated", "3 of 3 stages");
    }

    @Test
    void after_a_late_fix_the_passes_since_a_named_commit_count() throws IOException {
        succeeds(".ci/nightly; echo >store/src/main/code; git commit -qam fix; .ci/nightly new");

        assertThat(succeeds(".ci/nightly --status HEAD~").output).containsPattern("recent .* outdated");
        assertThat(fails(".ci/nightly --status HEAD").output).contains("2 of 3 stages");
    }

    @Test
    void a_pass_with_uncommitted_changes_does_not_count() throws IOException {
        succeeds("echo >store/src/main/code; .ci/nightly; git checkout store");
        assertThat(fails(".ci/nightly --status").output).contains("3 of 3 stages");
    }

    @Test
    void a_pass_does_not_count_if_the_code_changed_during_the_stage() throws IOException {
        succeeds("echo '; echo >store/src/main/code' >>.ci/stages/new; git commit -qam edits; .ci/nightly new");

        assertThat(fails("git checkout store; .ci/nightly --status").output).contains("3 of 3 stages");
    }

    @Test
    void a_stage_in_a_last_line_without_a_newline_needs_a_pass_too() throws IOException {
        succeeds(".ci/nightly; printf 'added - - 0 -' >>.ci/nightly-results");

        assertThat(fails(".ci/nightly --status").output).contains("1 of 4 stages");
    }

    @Test
    void a_signal_stops_the_stage_and_records_nothing() throws IOException {
        succeeds("""
                echo '; echo $$ >target/pid; exec sleep 60' >>.ci/stages/new
                .ci/nightly >/dev/null 2>&1 &
                timeout 60 sh -c 'until [ -s target/pid ]; do sleep 0.1; done'
                kill $!
                if wait $! || kill "$(<target/pid)"; then exit 1; fi
                git diff --exit-code .ci/nightly-results
                """);
    }

    @Test
    void a_run_without_any_test_fails() throws IOException {
        assertThat(fails("awk -f \"$PROJECT\"/testing/test-summary.awk /dev/null").output)
                .contains("No test ran");
    }

    @Test
    void the_upgrade_stage_fails_without_its_old_commit() throws IOException {
        succeeds("mkdir packaging; cp \"$PROJECT\"/packaging/upgrade-from packaging/");
        assertThat(fails("\"$PROJECT\"/.ci/stages/upgrade").output).contains("lacks the commit");
    }
}
