package terrane.e2e;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import terrane.e2e.cluster.TestCluster;
import terrane.e2e.cluster.UpProcess;
import terrane.e2e.release.Release;
import terrane.e2e.release.Transcript;

/// Sends today's build the statements, requests and commands that each release took, and compares
/// the replies, their fields and the names of metrics with those of the release.
class ReleaseInterfacesE2E {
    @ParameterizedTest
    @FieldSource("terrane.e2e.release.Release#ALL")
    void programsOfAReleaseKeepWorking(Release release) throws Exception {
        replay(release, "requests");
    }

    @Tag("soak")
    @ParameterizedTest
    @FieldSource("terrane.e2e.release.Release#ALL")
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
