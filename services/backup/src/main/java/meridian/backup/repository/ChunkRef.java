package meridian.backup.repository;

import java.util.Base64;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;

/**
 * The location of a chunk.
 *
 * @param id a keyed hash of its plaintext
 * @param length as stored
 */
record ChunkRef(Bytes id, long pack, int offset, int length, int plainLength) {
    ByteWriter write(ByteWriter out) {
        return out.bytes(id).u64(pack).varint(offset).varint(length).varint(plainLength);
    }

    static ChunkRef read(ByteReader in) {
        return new ChunkRef(in.bytes(), in.u64(), in.number(), in.number(), in.number());
    }

    String text() {
        return Base64.getEncoder().encodeToString(write(new ByteWriter(1 << 6)).toArray());
    }

    static ChunkRef parse(String text) {
        return read(new ByteReader(Base64.getDecoder().decode(text)));
    }

    static boolean isValid(String text) {
        try {
            parse(text);
            return true;
        } catch (IllegalArgumentException | ByteReader.Malformed _) {
            return false;
        }
    }
}
