package meridian.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScreenTest {
    @Test
    void names_in_a_table_cannot_inject_terminal_escapes() {
        StringWriter out = new StringWriter();
        new Screen(new PrintWriter(out), new PrintWriter(new StringWriter()))
                .table(List.of(List.of("NAME", "OF"), List.of("\u001b[2Jci", "\u009b31manna\u202e")));
        assertThat(out.toString().lines()).containsExactly("NAME    OF", "?[2Jci  ?31manna?");
    }

    @Test
    void a_chinese_character_takes_two_columns() {
        StringWriter out = new StringWriter();
        new Screen(new PrintWriter(out), new PrintWriter(new StringWriter()))
                .table(List.of(
                        List.of("NAME", "SIZE"),
                        List.of("订单（一）", "1"),
                        List.of("𠮷.txt", "2"),
                        List.of("cafe\u0301", "3")));
        assertThat(out.toString().lines())
                .containsExactly("NAME        SIZE", "订单（一）  1", "𠮷.txt      2", "cafe\u0301        3");
    }
}
