package meridian.postgres.catalog;

/** A database that was deleted or upgraded. Its servers are stopped, but its files and its backups stay until this time. */
public record Retained(Database database, long sinceMillis, long untilMillis) {}
