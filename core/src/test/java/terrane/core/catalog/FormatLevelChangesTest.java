package terrane.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static terrane.core.catalog.CatalogTown.ALICE;
import static terrane.core.catalog.CatalogTown.BOB;
import static terrane.core.catalog.CatalogTown.NOW;

import org.junit.jupiter.api.Test;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.Node;
import terrane.core.TerraneException;
import terrane.core.bytes.Golden;

import java.util.List;
import java.util.Optional;

class FormatLevelChangesTest {
    private static final FormatLevel THREE = new FormatLevel(3);
    private static final Change RAISE = new Change.RaiseFormatLevel(THREE);
    private static final String OLD = "0.1.0";
    private static final String NEW = "0.2.0+format.3";

    private final Catalog catalog = new Catalog();

    static List<Change> oneOfEach() {
        return List.of(RAISE);
    }

    private ChangeResult register(Node node, String version) {
        var rpc = new Address("10.0.0.1", 4101);
        var replaced = catalog.node(node.peer()).map(NodeRecord::node);
        return catalog.apply(new Change.RegisterNode(node, rpc, rpc, version, NOW, replaced));
    }

    private static Optional<ErrorCode> refusal(ChangeResult result) {
        return result instanceof ChangeResult.Refused refused
                ? Optional.of(refused.code())
                : Optional.empty();
    }

    @Test
    void versionOfAProgramTellsItsLevel() {
        assertThat(FormatLevel.ofProgram(OLD)).isEqualTo(FormatLevel.RELEASE_2);
        assertThat(FormatLevel.ofProgram("7.1+format.12")).isEqualTo(new FormatLevel(12));
        assertThat(FormatLevel.ofProgram(FormatLevel.PROGRAM_VERSION))
                .isEqualTo(FormatLevel.CURRENT);
    }

    @Test
    void levelIsNotRaisedWhileAnOlderDatanodeMayRun() {
        register(ALICE, NEW);
        register(BOB, OLD);
        assertThat(refusal(catalog.apply(RAISE))).contains(ErrorCode.FORMAT_TOO_OLD);
        assertThat(catalog.formatLevel()).isEqualTo(FormatLevel.RELEASE_2);

        catalog.apply(new Change.NodeLeft(BOB));
        assertThat(refusal(catalog.apply(RAISE))).isEmpty();
        assertThat(catalog.formatLevel()).isEqualTo(THREE);
    }

    @Test
    void olderDatanodeIsRefusedOnceTheLevelIsRaised() {
        catalog.apply(RAISE);
        assertThat(refusal(register(BOB, OLD))).contains(ErrorCode.FORMAT_TOO_NEW);
        assertThat(catalog.nodes()).isEmpty();
        assertThat(refusal(register(BOB, NEW))).isEmpty();
    }

    @Test
    void levelNeverFalls() {
        catalog.apply(RAISE);
        catalog.apply(new Change.RaiseFormatLevel(FormatLevel.RELEASE_2));
        assertThat(catalog.formatLevel()).isEqualTo(THREE);
    }

    @Test
    void catalogKeepsItsOldFormUntilTheLevelIsRaised() {
        register(ALICE, NEW);
        assertThat(CatalogTown.bytes(catalog)[0]).isEqualTo((byte) 1);

        catalog.apply(RAISE);
        Golden.check("catalog-3", CatalogTown.bytes(catalog));
        Golden.check("format-level-change-1", ChangeCodec.encode(RAISE));
        assertThat(CatalogTown.decoded(Golden.read("catalog-3")).formatLevel()).isEqualTo(THREE);
        assertThat(ChangeCodec.decode(Golden.read("format-level-change-1"))).isEqualTo(RAISE);
    }

    @Test
    void catalogOfAnotherReleaseIsNamedAsSuch() {
        byte later = (byte) (FormatLevel.CURRENT.number() + 1);
        assertThatThrownBy(() -> CatalogTown.decoded(new byte[] {3, later, 9, 9}))
                .isInstanceOfSatisfying(
                        TerraneException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.FORMAT_TOO_NEW));
        assertThatThrownBy(() -> CatalogTown.decoded(new byte[] {2, 9, 9}))
                .hasMessageContaining("terrane upgrade");
    }
}
