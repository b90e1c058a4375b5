package meridian.edge.guard;

import java.nio.charset.StandardCharsets;

/** Encodes the values of identity headers for origins. */
final class HeaderText {
    private HeaderText() {}

    /**
     * Percent-encodes, so that distinct texts stay distinct at the origin: all but printable ASCII, leading and
     * trailing blanks, commas (the list separator), and the percent sign.
     */
    static String of(String value) {
        StringBuilder text = new StringBuilder(value.length());
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < bytes.length; i++) {
            boolean atEnd = i == 0 || i == bytes.length - 1;
            char character = (char) (bytes[i] & 0xff);
            if (isPlain(character) || (character == ' ' && !atEnd)) {
                text.append(character);
            } else {
                text.append(String.format("%%%02X", (int) character));
            }
        }
        return text.toString();
    }

    private static boolean isPlain(char character) {
        return character > ' ' && character < 0x7f && "%,".indexOf(character) < 0;
    }
}
