package meridian.cli.http2;

import io.grpc.Metadata;
import java.io.InputStream;

/** @param metadata headers and trailers */
record Response(String httpStatus, Metadata metadata, InputStream body) {}
