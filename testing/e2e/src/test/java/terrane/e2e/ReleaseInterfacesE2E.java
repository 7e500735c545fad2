package terrane.e2e;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import terrane.e2e.cluster.TestCluster;
import terrane.e2e.cluster.UpProcess;
import terrane.e2e.release.Release;
import terrane.e2e.release.Transcript;

import java.util.stream.Stream;

/// Sends today's build the statements, requests and commands that each release took, and compares
/// the replies, their fields and the names of metrics with those of the release.
class ReleaseInterfacesE2E {
    /// The few statements that came with levels 8 to 10 are recorded with their folders.
    static Stream<Release> releases() {
        return Release.ALL.stream()
                .filter(release -> release.format() < 8 || release.format() > 10);
    }

    /// Level 21 has their requests too, or all but two.
    private static boolean isRepeatedLater(Release release) {
        return release.format() < 21;
    }

    static Stream<Release> releasesWithOwnRequests() {
        return releases().filter(release -> !isRepeatedLater(release));
    }

    static Stream<Release> otherReleases() {
        return releases().filter(ReleaseInterfacesE2E::isRepeatedLater);
    }

    @ParameterizedTest
    @MethodSource("releasesWithOwnRequests")
    void programsOfAReleaseKeepWorking(Release release) throws Exception {
        replay(release, "requests");
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("otherReleases")
    void programsOfTheOtherReleasesKeepWorking(Release release) throws Exception {
        replay(release, "requests");
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("releases")
    void benchmarksOfAReleaseReportTheSameFields(Release release) throws Exception {
        replay(release, "benchmarks");
    }

    private static void replay(Release release, String name) throws Exception {
        var folder = TestCluster.emptyFolder("release-" + name + "-" + release.format());
        try (var up = UpProcess.start(folder.resolve("data"))) {
            Transcript.read(release.interfaces(name + ".jsonl")).replay(up);
        }
    }
}
