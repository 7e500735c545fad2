package terrane.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WalPartitionTest {
    private static final WalPartition FIRST = new WalPartition("terrane-wal-0a1b2c3d-7", 0);

    @Test
    void aFirstTopicHasTheOffsetsOfKafka() {
        assertThat(FIRST.generation()).isZero();
        assertThat(FIRST.fromKafka(new WalOffset(5))).isEqualTo(new WalOffset(5));
        assertThat(new WalPartition("site-r2-0", 0).generation()).isZero();
    }

    @Test
    void aSuccessorBeginsAboveEveryOffsetOfItsPredecessor() {
        for (long last : new long[] {0, 17, (1L << 40) - 1, 1L << 40, (5L << 40) + 3}) {
            var successor = FIRST.successorAbove(new WalOffset(last));

            assertThat(successor.firstOffset().value()).isGreaterThan(last);
            assertThat(successor.succeeds(FIRST)).isTrue();
            assertThat(FIRST.succeeds(successor)).isFalse();
            assertThat(successor.toKafka(successor.fromKafka(new WalOffset(9))).value())
                    .isEqualTo(9);
        }
    }

    @Test
    void namesDoNotGrowWithGenerations() {
        var second = FIRST.successorAbove(WalOffset.ZERO).successorAbove(WalOffset.ZERO);

        assertThat(second.topic()).isEqualTo("terrane-wal-0a1b2c3d-7-r2");
        assertThat(second.ancestor()).isEqualTo(FIRST);
        assertThat(second.succeeds(new WalPartition("terrane-wal-0a1b2c3d-8", 0))).isFalse();
    }
}
