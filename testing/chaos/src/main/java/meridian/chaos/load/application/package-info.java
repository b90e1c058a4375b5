/** The workloads of deployment, telemetry and pipelines. They use the product's command, with access control. */
@NullMarked
package meridian.chaos.load.application;

import org.jspecify.annotations.NullMarked;
