package meridian.spaces.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import meridian.base.Formats;
import meridian.command.Screen;
import meridian.command.Text;
import meridian.component.Impact;
import meridian.component.ImpactReport;

/** The second table of {@code region list}: each affected resource, and the number of the others. */
final class ImpactTable {
    private ImpactTable() {}

    static void print(ImpactReport report, Screen screen) {
        if (report.groups().isEmpty()) {
            return;
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("IF IT FAILS", "RESOURCE", "SERVICE", "LOSS", "REASON"));
        for (ImpactReport.Group group : report.groups()) {
            Impact impact = group.impact();
            List<String> names =
                    impact.isNone() ? List.of(Formats.count(group.resources().size(), "resource")) : group.resources();
            names.forEach(name -> rows.add(List.of(
                    group.region(),
                    Text.printable(name),
                    words(impact.availability()),
                    words(impact.loss()),
                    impact.isNone() ? "-" : String.join("; ", impact.reasons()))));
        }
        screen.print("");
        screen.table(rows);
    }

    private static String words(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
