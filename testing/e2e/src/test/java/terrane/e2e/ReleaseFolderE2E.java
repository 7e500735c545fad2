package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import terrane.e2e.cluster.UpProcess;
import terrane.e2e.release.Release;
import terrane.e2e.release.Transcript;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

/// Opens the data folder of each release with today's `terrane up`, and expects the replies that
/// the release itself gave when it opened that folder.
class ReleaseFolderE2E {
    /// As in the scripts that made the folders: their dropped tables must not expire.
    private static final String[] FLAGS = {"--set", "drop.keep=876000h"};

    /// The folder of the first release needs a conversion, and has a test of its own.
    static List<Release> oldestAndNewest() {
        return List.of(Release.ALL.get(1), Release.ALL.getLast());
    }

    static List<Release> releasesBetween() {
        return Release.ALL.subList(2, Release.ALL.size() - 1);
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("releasesBetween")
    void theOtherFoldersOpenWholeToo(Release release) throws Exception {
        folderOpensWholeAndTakesMoreWrites(release);
    }

    @ParameterizedTest
    @MethodSource("oldestAndNewest")
    void folderOpensWholeAndTakesMoreWrites(Release release) throws Exception {
        var data = release.unpack("release-folder-" + release.format());

        try (var up = UpProcess.start(data, FLAGS)) {
            Transcript.read(release.file("opened.jsonl")).replay(up);
            logInByDrivers(up);
            Transcript.read(release.file("continued.jsonl")).replay(up);
        }
        try (var up = UpProcess.start(data, FLAGS)) {
            Transcript.read(release.file("finally.jsonl")).replay(up);
        }
    }

    /// Each protocol has its own stored verifier of a password.
    private static void logInByDrivers(UpProcess up) throws SQLException {
        var postgres = "jdbc:postgresql://" + up.address(4003) + "/public";
        var mysql = "jdbc:mysql://" + up.address(4002) + "/public?allowPublicKeyRetrieval=true";
        for (var url : List.of(postgres, mysql)) {
            try (var connection = DriverManager.getConnection(url, "ann", "second-password");
                    var statement = connection.createStatement();
                    var rows = statement.executeQuery("SELECT count(*) FROM cpu")) {
                assertThat(rows.next()).isTrue();
                assertThat(rows.getLong(1)).isEqualTo(6);
            }
        }
    }
}
