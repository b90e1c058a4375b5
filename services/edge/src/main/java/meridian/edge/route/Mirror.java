package meridian.edge.route;

import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** A service that receives mirrored requests. */
record Mirror(String service, int percent) {
    static Mirror read(Fields fields) {
        return new Mirror(
                fields.required(
                        "service",
                        Kinds.SERVICE,
                        "Services that receive mirrored requests; their responses are ignored."),
                fields.value("percent", Kinds.PERCENT, "100", "The percentage of requests to mirror."));
    }
}
