package meridian.edge.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;
import meridian.command.ExitCode;
import meridian.command.LocalNodes;
import meridian.command.PasswordSource;
import meridian.command.Remote;
import meridian.command.RestoreTarget;
import meridian.command.Screen;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class EdgeCommandTest {
    private final StringWriter out = new StringWriter();

    @Test
    void the_line_of_a_user_holds_a_hash_and_no_password() {
        assertThat(password().execute("anna")).isEqualTo(ExitCode.OK);
        assertThat(out.toString())
                .matches("anna:\\$pbkdf2-sha256\\$[0-9]+\\$[A-Za-z0-9./]+\\$[A-Za-z0-9./]+\\R")
                .doesNotContain("secret");
    }

    @Test
    void a_name_that_the_users_file_could_not_hold_is_refused() {
        for (String name : new String[] {"", "an:na", "#anna", "an na"}) {
            assertThat(password().execute(name)).as(name).isNotEqualTo(ExitCode.OK);
            assertThat(out.toString()).as(name).doesNotContain("pbkdf2");
        }
    }

    private CommandLine password() {
        Screen screen = new Screen(new PrintWriter(out, true), new PrintWriter(out, true));
        PasswordSource passwords = new PasswordSource(_ -> Optional.of("secret"), InputStream.nullInputStream());
        return CommandEntry.of("password", EdgeCommand.Password::new)
                .build(new Context(screen, passwords, Machine.disk(), InputStream.nullInputStream()))
                .setErr(screen.err());
    }

    private record Context(Screen screen, PasswordSource passwords, Disk disk, InputStream input)
            implements CommandContext {
        @Override
        public Remote remote() {
            throw new UnsupportedOperationException();
        }

        @Override
        public LocalNodes localNodes() {
            throw new UnsupportedOperationException();
        }

        @Override
        public RestoreTarget restoreTarget() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Closing showLog() {
            throw new UnsupportedOperationException();
        }
    }
}
