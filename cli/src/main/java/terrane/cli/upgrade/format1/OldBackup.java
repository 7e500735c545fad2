package terrane.cli.upgrade.format1;

import terrane.core.TerraneException;

import java.util.Base64;

/// Recognises what `terrane metasrv backup` wrote in format 1: a line, and a snapshot in base64.
public final class OldBackup {
    private static final String FIRST_LINE = "terrane metasrv backup, form 1\n";

    private OldBackup() {}

    public static boolean isFormat1(String text) {
        if (!text.startsWith(FIRST_LINE)) {
            return false;
        }
        try {
            OldSnapshot.read(Base64.getMimeDecoder().decode(text.substring(FIRST_LINE.length())));
            return true;
        } catch (TerraneException.Corrupt | IllegalArgumentException e) {
            return false;
        }
    }
}
