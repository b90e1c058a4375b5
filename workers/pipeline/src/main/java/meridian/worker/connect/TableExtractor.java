package meridian.worker.connect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import meridian.pipeline.Connection;
import meridian.pipeline.Database;
import meridian.pipeline.Input;

/** One query for a table's rows. The position is the greatest value of the cursor column. */
record TableExtractor(Connection connection, Input.Jdbc input, Set<String> columns) implements Extractor {
    private static final int FETCH_ROWS = 1000;

    @Override
    public void run(Staging staging) throws SQLException {
        String position = staging.position().orElse("");
        try (Database database = Database.open(connection)) {
            // Otherwise PostgreSQL's driver loads all rows into memory.
            database.jdbc().setAutoCommit(false);
            Optional<String> cursor = input.cursor().map(database::quote);
            String sql = "SELECT " + database.join(columns, "%s", ", ") + ", " + cursor.orElse("''") + " FROM "
                    + database.table(input.table())
                    + cursor.map(
                                    (position.isEmpty()
                                                    ? " WHERE %s IS NOT NULL ORDER BY %<s"
                                                    : " WHERE %s > ? ORDER BY %<s")::formatted)
                            .orElse("");
            PreparedStatement query = database.jdbc().prepareStatement(sql);
            if (!position.isEmpty()) {
                query.setString(1, position);
            }
            query.setFetchSize(FETCH_ROWS);
            for (ResultSet rows = query.executeQuery(); rows.next(); ) {
                staging.add(record(rows, columns), false);
                position = rows.getString(columns.size() + 1);
            }
        }
        staging.commit(position);
    }

    static ObjectNode record(ResultSet row, Collection<String> columns) throws SQLException {
        ObjectNode record = JSON.createObjectNode();
        for (String column : columns) {
            int index = record.size() + 1;
            switch (row.getMetaData().getColumnType(index)) {
                case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY -> record.put(column, row.getBytes(index));
                case Types.ARRAY ->
                    record.putPOJO(
                            column,
                            row.getArray(index) == null
                                    ? null
                                    : row.getArray(index).getArray());
                default -> record.put(column, row.getString(index));
            }
        }
        return record;
    }
}
