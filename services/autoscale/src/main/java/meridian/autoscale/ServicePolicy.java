package meridian.autoscale;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.function.Function;
import meridian.autoscale.policy.Policy;
import meridian.autoscale.policy.Signal;
import meridian.server.config.ConfigFile;
import meridian.server.config.Fields;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;

/**
 * The scaling policy of an application's service. Two are equal if their policies are.
 *
 * @param keys as the user wrote them. They are its stored form, since nodes of version 1.0.0 read only that
 */
public record ServicePolicy(Policy policy, @JsonValue String keys) {
    /** Reads and checks the keys below {@code instances}. The result takes the same keys as a tree, to store them. */
    public static Function<Tree, ServicePolicy> read(Fields fields) {
        Policy policy = Policy.readOfService(fields);
        policy.validate((holds, key, problem) -> fields.check(holds, key, key + ": " + problem));
        fields.check(!policy.has(Signal.Type.BUSY), "signals.busy", "signals.busy: needs the pipeline driver");
        return keys -> new ServicePolicy(policy, keys.object().toString());
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static ServicePolicy ofStored(String keys) {
        return new ServicePolicy(ConfigFile.read(YamlText.parseGenerated(keys), Policy::readOfService), keys);
    }

    /** Returns the minimum number of instances in each region. */
    public int min() {
        return policy.min();
    }

    public int max() {
        return policy.max();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ServicePolicy that && policy.equals(that.policy);
    }

    @Override
    public int hashCode() {
        return policy.hashCode();
    }
}
