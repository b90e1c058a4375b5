/**
 * Rewrites jars without compression, and without unused libraries, such as those of other platforms: {@code Repack PLATFORMS JAR…}. An archive
 * compresses whole jars much better than a jar compresses its entries. PLATFORMS is a pattern such as {@code x86_64|amd64}.
 */
void main(String[] arguments) throws IOException {
    Pattern unused = Pattern.compile("(?i)(?!(.*/)?linux[/-](" + arguments[0] + ")/).*\\.(so|dll|dylib|jnilib|a)");
    // Ratis bundles gRPC and Netty's protocols for its own transports, which Meridian replaces.
    Pattern transports = Pattern.compile("org/apache/ratis/thirdparty/io/(grpc|netty/handler/codec/\\w+)/.*");
    for (String jar : List.of(arguments).subList(1, arguments.length)) {
        Path copy = Path.of(jar + ".new");
        try (ZipFile in = new ZipFile(jar);
                ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(copy)))) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                if (!unused.matcher(entry.getName()).matches() && !transports.matcher(entry.getName()).matches()) {
                    ZipEntry stored = new ZipEntry(entry);
                    stored.setMethod(ZipEntry.STORED);
                    stored.setCompressedSize(entry.getSize());
                    out.putNextEntry(stored);
                    in.getInputStream(entry).transferTo(out);
                }
            }
        }
        Files.move(copy, Path.of(jar), StandardCopyOption.REPLACE_EXISTING);
    }
}
