package meridian.autoscale;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import meridian.autoscale.policy.Forecast;
import meridian.autoscale.spec.Target;
import meridian.base.Bytes;
import meridian.base.Clock;
import meridian.base.KeyRange;
import meridian.cluster.JsonRow;
import meridian.cluster.SystemState;
import meridian.cluster.Table;
import meridian.run.GroupName;
import meridian.run.ProcessRuntime;
import org.jspecify.annotations.Nullable;

/** The component's rows in the system state. Reads are from the local replica. */
final class ScaleState {
    static final String TARGETS = "targets/";
    static final String POOLS = "pools/";
    static final String DECISIONS = "decisions/";
    private static final String DEMAND = "demand/";
    private static final int DECISIONS_KEPT = 100;

    private final SystemState state;
    private final Clock clock;
    private final ProcessRuntime runtime;
    private final Map<String, Entry> parsed = new ConcurrentHashMap<>();

    /**
     * @param text the file, or the keys of a service's policy
     * @param owner who applied it; empty if access control was off, and for a service
     * @param service null unless it is an application's
     */
    record Definition(
            String text,
            String owner,
            List<String> regions,
            @Nullable ServiceTarget service) {
        Definition(ServiceTarget service) {
            this(service.policy().keys(), "", service.regionNames(), service);
        }

        Target target() {
            return service == null ? Target.parse(text) : service.target();
        }
    }

    record Entry(Definition definition, Target target) {
        String name() {
            return target.name();
        }

        GroupName group() {
            return GroupName.parse(name());
        }

        /** Returns whether it is the service of an application, and so has no file of its own. */
        boolean isService() {
            return definition.service != null;
        }

        List<String> regions() {
            return definition.regions;
        }
    }

    ScaleState(SystemState state, Clock clock, ProcessRuntime runtime) {
        this.state = state;
        this.clock = clock;
        this.runtime = runtime;
    }

    JsonRow<Definition> definition(String name) {
        return new JsonRow<>(state, TARGETS + name, Definition.class);
    }

    List<Entry> all() {
        Map<String, Definition> all = definition("").below();
        parsed.keySet().retainAll(all.keySet());
        return all.entrySet().stream()
                .map(each -> parse(each.getKey(), each.getValue()))
                .toList();
    }

    Optional<Entry> find(String name) {
        return definition(name).get().map(found -> parse(name, found));
    }

    private Entry parse(String name, Definition definition) {
        return parsed.compute(
                name,
                (_, known) -> known != null && known.definition.equals(definition)
                        ? known
                        : new Entry(definition, definition.target()));
    }

    /** Returns whether it stays paused in a region. */
    boolean save(Table.Txn txn, String name, Definition definition) {
        deleteRegions(txn, name, definition.regions);
        definition(name).put(txn, definition);
        boolean paused = false;
        for (String region : definition.regions) {
            Rows rows = rows(name, region);
            paused |= rows.save(txn, rows.pool.get(txn).orElse(Pool.NEW)).paused();
        }
        return paused;
    }

    void delete(Table.Txn txn, String name) {
        deleteRegions(txn, name, List.of());
        definition(name).delete(txn);
    }

    private void deleteRegions(Table.Txn txn, String name, List<String> kept) {
        definition(name).get(txn).stream()
                .flatMap(old -> old.regions().stream())
                .filter(region -> !kept.contains(region))
                .forEach(region -> {
                    rows(name, region).delete(txn);
                    runtime.deleteInstances(txn, GroupName.parse(name), region);
                });
    }

    Rows rows(String name, String region) {
        return new Rows(region + "/" + name);
    }

    /** The rows of a target in one region. */
    final class Rows {
        /** Absent after a restore. */
        final JsonRow<Pool> pool;

        private final String key;

        private Rows(String key) {
            this.key = key;
            this.pool = new JsonRow<>(state, POOLS + key, Pool.class);
        }

        Pool save(Table.Txn txn, Pool next) {
            Pool saved = next.withNextToken(clock.unixMillis());
            pool.put(txn, saved);
            return saved;
        }

        /** Returns the pool that must be saved with it. */
        Pool record(Table.Txn txn, Pool before, ScaleApi.Decision decision) {
            decision(Long.toString(before.decisions() % DECISIONS_KEPT)).put(txn, decision);
            return before.decided(decision.to());
        }

        /** The newest first. */
        List<ScaleApi.Decision> decisions() {
            return decision("").below().values().stream()
                    .sorted(Comparator.comparingLong(ScaleApi.Decision::millis).reversed())
                    .toList();
        }

        private JsonRow<ScaleApi.Decision> decision(String slot) {
            return new JsonRow<>(state, DECISIONS + key + "/" + slot, ScaleApi.Decision.class);
        }

        Collection<Forecast.Day> history() {
            return day("").below().values();
        }

        void saveDay(Table.Txn txn, Forecast.Day day) {
            day(Long.toString(day.number() % Forecast.DAYS_KEPT)).put(txn, day);
        }

        private JsonRow<Forecast.Day> day(String slot) {
            return new JsonRow<>(state, DEMAND + key + "/" + slot, Forecast.Day.class);
        }

        void delete(Table.Txn txn) {
            pool.delete(txn);
            Stream.of(DECISIONS, DEMAND).forEach(prefix -> txn.delete(KeyRange.prefix(Bytes.utf8(prefix + key + "/"))));
        }
    }
}
